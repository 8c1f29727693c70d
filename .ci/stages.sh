# What .ci/run and .ci/long share. They source this file in the root of the tree.
# shellcheck shell=bash

# begin FOLDER MINUTES: prepares a run that has its logs in .cache/FOLDER, and that may take MINUTES in all.
begin() {
  if ! command -v go >/dev/null; then
    echo "missing: go, version $(sed -n 's/^go //p' go.work) or later" >&2
    exit 1
  fi
  go version

  # What .cache contains stays on the machine for the next clone: tools, a Debian, unpacked packages. Only one run at a time uses it.
  # Another one has its own folder, and so does a clone that already has one. Every user may read it, because some servers need
  # that. It isn't below /var, /usr or /etc, because tests put other files over these.
  local kept=${GATE_CACHE:-/opt/dmonitor-gate}
  if [[ -L .cache ]]; then rm .cache; fi
  if [[ ! -e .cache ]] && mkdir -p "$kept" 2>/dev/null && exec 8>"$kept/lock" && flock -n 8; then ln -s "$kept" .cache; fi

  logs=.cache/$1 deadline=$(($2 * 60))
  mkdir -p "$logs"
  : >"$logs/verdicts"
  GATE_LINKED=$(mktemp -d) || exit 1
  export GATE_LINKED
  # Each stage that is running has its process id in this folder, and shares the lock there. After "interrupted" exists, no stage begins.
  running=$(mktemp -d) || exit 1
  trap clean_up EXIT
  trap interrupt INT TERM HUP

  # "make alone" runs the whole of "go vet" on everything. The stages that test need not repeat a part of it, each for itself.
  export TESTFLAGS=-vet=off

  # Both scripts say that they install what they need.
  export INSTALL_MISSING=yes

  # Nobody waits for these runs, and their machines may be busy.
  export TEST_PATIENCE=4m

  # Go's runtime has a thread that wakes up every 20 microseconds while a program works. With dozens of nodes that adds up. The kernel
  # may therefore end a sleep a millisecond late, in all processes of the run. Nodes then take less processor time.
  { echo 1000000 >/proc/self/timerslack_ns; } 2>/dev/null
}

clean_up() { rm -rf "$GATE_LINKED" "$running"; }

# interrupt ends the stages of all lanes, waits for them, and prints what is known so far. Each stage has its own process group, so
# Ctrl-C alone would not reach it.
interrupt() {
  trap '' INT TERM HUP
  : >"$running/interrupted"
  until flock --nonblock "$running/lock" true; do
    # shellcheck disable=SC2046 # one word for each process
    kill $(cat "$running"/*.pid 2>/dev/null) 2>/dev/null
    sleep 0.1
  done
  wait
  summary
  exit 130
}

# link_once makes Go link each program only once from now on, in this shell. Tests of real nodes then find what .ci/programs linked.
link_once() {
  GOFLAGS="$(go env GOFLAGS) '-toolexec=\"$PWD/.ci/link-once\"'"
  export GOFLAGS
}

TIMEFORMAT='%U %S' # what "time" prints: the processor seconds of a command and of all processes that it waited for

# stage NAME MINUTES COMMAND...: runs the command, prints all its output when it has ended, and records the result. It fails if the
# command did. The work is done in the background, because only "wait" lets this shell handle a signal at once.
stage() {
  run_stage "$@" &
  wait $!
}

# idle_stage NAME MINUTES COMMAND... is a stage that gets only the CPU time that nobody else wants. It may stand still for minutes, so its
# limit is the CPU time of each of its processes. By the clock, only the end of the whole run limits it.
idle_stage() {
  # shellcheck disable=SC2016 # the inner shell replaces it
  stage "$1" $((deadline / 60)) chrt --idle 0 bash -c 'ulimit -t "$0" && exec "$@"' $(($2 * 60)) "${@:3}"
}

run_stage() {
  local name=$1 limit=$(($2 * 60)) start=$SECONDS left=$((deadline - SECONDS)) code=124 verdict=fine log=$logs/$1.log used=0
  local pid=$running/$1.pid
  shift 2
  trap '' INT QUIT TERM HUP PIPE # This shell has to record the result, also if the whole run gets a signal or loses its reader.
  exec 7>"$running/lock" && flock --shared 7
  if [[ -e $running/interrupted ]]; then return 1; fi
  echo "=== $name begins; $log follows it"
  : >"$log"
  ((limit > left)) && limit=$left
  if ((limit > 0)); then
    # Through a file, not a pipe: otherwise a process that a stage leaves behind would keep this script waiting for its output.
    { time {
      env --default-signal=INT,QUIT,TERM,HUP,PIPE timeout --kill-after=30 "$limit" "$@" </dev/null >"$log" 2>&1 7>&- 8>&- &
      echo $! >"$pid"
      wait $! 2>/dev/null
    }; } 2>"$log.times"
    code=$?
    rm "$pid"
    used=$(awk '{ printf "%.0f", $1 + $2 }' "$log.times")
  fi
  case $code in
    0) ;;
    124 | 137) verdict="FAIL (out of time)" ;;
    *) verdict="FAIL (exit code $code)" ;;
  esac
  if [[ $code != 0 && -e $running/interrupted ]]; then verdict="FAIL (interrupted)"; fi
  {
    flock 9
    printf '%-20s %-12s %5ds %5ds\n' "$verdict" "$name" $((SECONDS - start)) "$used" >>"$logs/verdicts"
    printf '\n=== %s: %s\n' "$name" "$*"
    cat "$log"
    printf '=== %s: %s after %ds, %ds of processor time\n\n' "$name" "$verdict" $((SECONDS - start)) "$used"
  } 9>"$logs/lock"
  return "$code"
}

# reasons NAME: prints the lines of a stage's log that explain its failure, for people who see only the end of the output. With -v,
# these are the last three that the failed test wrote before its verdict. The logs of nodes and their headings don't count.
reasons() {
  awk -v name="$1" '
    /^=== (RUN|CONT|NAME) / { test = $3; after = 0 }
    /^ +[a-z_0-9]+\.go:[0-9]+: [^{]/ && !/(log|log of [^ ]+):$/ {
      if (after-- > 0) print name ": " substr($0, 1, 300); else said[test, ++count[test]] = substr($0, 1, 300)
    }
    /--- FAIL: / {
      for (i = count[$3] - 2; i <= count[$3]; i++) if (i > 0) print name ": " said[$3, i]
      print name ": " $0
      after = test == "" ? 12 : 0
    }
    /^failing input / { print name ": " $0; input = 5; next }
    /^---|^$/ { input = 0 }
    /^\trunning tests:$/ { input = 6 }
    input-- > 0 { print name ": " substr($0, 1, 300) }
    /^(FAIL\t|panic: |fatal error: |make: \*\*\*|WARNING: DATA RACE)/ { print name ": " substr($0, 1, 300) }
  ' "$logs/$1.log" | tail -n 25
}

# failed prints the names of the stages that have failed in this run.
failed() { awk '/^FAIL/ { print $(NF - 2) }' "$logs/verdicts"; }

# summary prints every verdict, what could not be checked, and why stages failed. It fails if a stage did.
summary() {
  local name count failures
  count=$(wc -l <"$logs/verdicts") failures=$(failed | wc -l)
  printf '\n=== summary, %d min %d s in all\n' $((SECONDS / 60)) $((SECONDS % 60))
  printf '%-20s %-12s %6s %6s\n' verdict stage time "processor time"
  cat "$logs/verdicts"
  for name in $(awk '{ print $(NF - 2) }' "$logs/verdicts"); do grep '^NOT CHECKED' "$logs/$name.log"; done
  for name in $(failed); do reasons "$name"; done # The last lines, because some people see no others.
  if [[ -e $running/interrupted ]]; then
    echo "the run was interrupted; $((count - failures)) stages were fine"
    return 1
  fi
  if ((failures > 0)); then
    echo "$failures of $count stages failed"
    return 1
  fi
  echo "all $count stages are fine"
}
