# usage: heartbeat ADDRESS CLUSTER.YAML. It writes the secret first, so that the file never names one that is missing.
secret=$etc/secrets.d/heartbeat
if [ -e $secret ] && [ "$(cat $secret)" != "$1" ] && ! grep -qs '^heartbeat_url:.*secret\.heartbeat *}}' $etc/cluster.yaml; then
    echo "$secret has another value, which a check may use; rename or remove that file" >&2
    exit 1
fi
[ -e $etc/secrets.d ] || install -d -g dmonitor -m 2750 $etc/secrets.d
put $secret root:dmonitor 0640 "$1
"
put $etc/cluster.yaml "" 0644 "$2"
