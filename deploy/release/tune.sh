#!/bin/sh
# Builds the program with profile-guided optimization: DIRECTORY/acquaint.
#
#   sh deploy/release/tune.sh DIRECTORY
#
# An instrumented program counts its branches under the load of train.py. The second build uses
# these counts. Clang compiles RocksDB, so that one file has the counts of Rust and of C++.
set -eu

mkdir -p "${1:?the target directory}"
target="$(cd "$1" && pwd)"
cd "$(dirname "$0")/../.."

# The format of the counts depends on the version of LLVM.
llvm="$(rustc -vV | sed -n 's/^LLVM version: \([0-9]*\).*/\1/p')"
export CXX="clang++-$llvm"
# With an explicit target, build scripts and macros are not instrumented.
CARGO_BUILD_TARGET="$(rustc -vV | sed -n 's/^host: //p')"
export CARGO_BUILD_TARGET
program="$CARGO_BUILD_TARGET/release/acquaint"

echo "tune: building the instrumented program"
PGO_FLAG=profile-generate sh deploy/release/build.sh "$target/instrumented"

# Cargo would not compile RocksDB again for new counts.
rm -rf "$target/counts" "$target/optimized"
python3 -B deploy/release/train.py "$target/instrumented/$program" "$target/counts"
"llvm-profdata-$llvm" merge --output "$target/counts.profdata" "$target/counts"

echo "tune: building the optimized program"
PGO_FLAG="profile-use=$target/counts.profdata" sh deploy/release/build.sh "$target/optimized"
cp "$target/optimized/$program" "$target/acquaint"
sh deploy/symbols.sh "$target/acquaint"
echo "built $target/acquaint"
