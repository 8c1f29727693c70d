# The versions and the time of a build. The scripts of this folder source this file in the root of the tree.
# shellcheck shell=bash

export LC_ALL=C TZ=UTC0
version=$(packaging/version --program "${VERSION-}")
DEB_VERSION=${DEB_VERSION:-$(packaging/version "${VERSION-}")}
[[ $version == v[0-9]* ]] || version=$DEB_VERSION # without a tag, "dmonitor version" prints the package's version
# In a tree from "git archive", every file has the commit's time.
SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(if [[ -e .git ]]; then git log -1 --format=%ct; else date -r go.mod +%s; fi)}
export DEB_VERSION SOURCE_DATE_EPOCH

# same_tar is a tar that writes nothing of this machine into an archive.
same_tar() { tar --sort=name --format=gnu --numeric-owner --owner=0 --group=0 --mode=u=rwX,go=rX --mtime="@$SOURCE_DATE_EPOCH" "$@"; }

# built_at prints the time of the build as RFC 3339 has it.
built_at() { date -d "@$SOURCE_DATE_EPOCH" +%FT%TZ; }

# sum_of FILE prints its SHA-256.
sum_of() { sha256sum <"$1" | cut -d' ' -f1; }
