# usage: reach HOST PORT [HOST PORT]... It connects to each, and says what became of that. Only bash can do that on every machine.
command -v bash >/dev/null || exit 0
attempt='s=$EPOCHREALTIME; { :; } 3<>"/dev/tcp/$0/$1"; echo "took $s $EPOCHREALTIME"'
connect() { timeout 6 bash -c "$attempt" "$1" "$2" 2>&1 || true; }
one() {
    ip=$(timeout 20 getent ahosts "$1" | sed -n '1s/ .*//p')
    if [ -z "$ip" ]; then
        echo unknown
        return
    fi
    case $(connect "$1" "$2") in
        *refused*) echo "refused $ip" ;;
        took*) echo "open $ip" ;;
        *)
            echo "silent $ip"
            return
            ;;
    esac
    # By address, so that the time has no lookup in it. A refusal takes one round trip, too.
    for _ in 1 2 3; do connect "$ip" "$2" | grep ^took || true; done
}
n=0
while [ $# -gt 0 ]; do
    (printf '%s\n' "$(one "$1" "$2" | say "$n")") &
    n=$((n + 1))
    shift 2
done
wait
