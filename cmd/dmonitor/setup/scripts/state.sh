# usage: state UNIT. It changes nothing.
tell active systemctl is-active "$1.service"
tell pid property "$1" MainPID
tell status property "$1" StatusText
[ "$1" = dmonitor-prober ] || view
