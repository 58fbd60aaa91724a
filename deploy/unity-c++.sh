#!/bin/sh
# The C++ compiler for a unity build of RocksDB: it compiles the sources in batches, so that their
# common headers are read once for each batch. rocksdb.sh gives it to the build script of
# librocksdb-sys, which still chooses all flags, and calls it in its own folder for each source.
#
# The object of the first source of a batch has the code of the batch. The other objects are empty.
set -eu

batch_sources=45
compiler="${UNITY_CXX:-c++}"
for source; do :; done

# The build script replaces build_version.cc.
sources() { sed -e '/build_version/d' -e '/^ *$/d' -e 's,^,rocksdb/,' rocksdb_lib_sources.txt; }

number="$(sources 2>/dev/null | grep -nxF -e "$source" | cut -d: -f1)"
# Word splitting is intended: a compiler may have a launcher or flags.
# shellcheck disable=SC2086
[ -n "$number" ] || exec $compiler "$@"

for argument; do
    shift
    [ "$argument" = "$source" ] || set -- "$@" "$argument"
done
# shellcheck disable=SC2086
if [ $((number % batch_sources)) -eq 1 ]; then
    sources | sed -n "$number,$((number + batch_sources - 1))s/.*/#include \"&\"/p"
fi | $compiler "$@" -w -x c++ -
