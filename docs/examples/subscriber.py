"""Prints every outage event, in order. It keeps its position in a file, and goes on there after a restart."""
import json, pathlib, signal, subprocess, sys

def handle(event):  # the place for your own code
    print(event["event"], event["host"] + "/" + event["test"], event["id"], flush=True)

if len(sys.argv) != 2:
    sys.exit("usage: subscriber.py POSITION-FILE")
saved, new = pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[1] + ".new")
position = saved.read_text().strip() if saved.exists() else "0"
signal.signal(signal.SIGTERM, lambda *_: sys.exit())
command = subprocess.Popen(["dmonitor", "outages", "--follow", "--json", "--after", position], stdout=subprocess.PIPE)
try:
    for line in command.stdout:
        event = json.loads(line)
        handle(event)
        new.write_text(event["position"])
        new.replace(saved)  # in one step, so that a killed program leaves no half position
    sys.exit(command.wait())
finally:
    command.terminate()
