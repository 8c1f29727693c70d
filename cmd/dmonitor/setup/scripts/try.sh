# usage: try package|program SHA256, with the file as input. It runs the checks with the new program, and installs nothing.
scratch
chmod 0755 "$work"
cd "$work"
receive upload "$2"
if [ "$1" = package ]; then
    dpkg-deb -x upload .
else
    install -D upload usr/bin/dmonitor
fi
tell run usr/bin/dmonitor validate --run --no-programs --json
tell status timeout 30 dmonitor status --json
