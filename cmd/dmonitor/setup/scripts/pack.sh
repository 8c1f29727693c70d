# usage: pack SOURCE. It says the stored files of a source as a tar file, with their exact times: a newer copy of a file wins.
scratch
out=$(dmonitor config restore --to "$work/files" -- "$1" </dev/null)
printf %s "$out" | sed "s|$work/files|$etc|g" | say out
rm -f "$work/files/nodes.txt"
tar -C "$work/files" --format=posix -cf "$work/tar" .
say tar <"$work/tar"
