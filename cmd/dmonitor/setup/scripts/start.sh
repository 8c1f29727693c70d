# usage: start UNIT start|restart
systemctl unmask -q --runtime dmonitor.service
for other in $units; do
    [ "$other" = "$1" ] || systemctl disable -q --now "$other.service"
done
systemctl enable -q "$1.service"
systemctl "$2" "$1.service"
