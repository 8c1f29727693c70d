# usage: restore files|data SHA256 SOURCE, with the backup as input.
scratch
receive "$work/backup" "$2"
export TMPDIR="$work"
if [ "$1" = files ]; then
    # The backup has the list of the old cluster, which must not come back.
    [ -e $etc/nodes.txt ] || trap 'rm -rf "$work" $etc/nodes.txt' EXIT
    dmonitor config restore --from "$work/backup" --to $etc -- "$3" >"$work/out"
    say out <"$work/out"
else
    [ -e "$data" ] || install -d -o dmonitor -g dmonitor -m 0750 "$data"
    out=$(dmonitor restore "$work/backup")
    rm -rf "$work"
    # By this file, the next run tells its own work from the data of another cluster.
    put "$data/restored" dmonitor:dmonitor 0640 "$2
"
    printf %s "$out" | sed '/^next:/,$d' | say out
fi
