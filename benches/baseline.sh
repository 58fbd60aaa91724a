#!/bin/sh
# Builds the baseline and measures it with the present benchmarks. The baseline is the last commit
# before the work on speed. It needs the history of the repository.
#
#   sh benches/baseline.sh TARGET_DIR
#
# The results replace benches/results/COMMIT.json. The program and its report stay in
# TARGET_DIR/baseline.
set -eu

commit=25b63bb
target="$(realpath "${1:?the target directory of cargo}")"
folder="$target/baseline"

fail() {
    echo "baseline: cannot build $commit: $1" >&2
    exit 1
}

rocksdb_version() {
    grep -A 1 '^name = "librocksdb-sys"' "$1"
}

git cat-file -e "$commit^{commit}" 2>/dev/null ||
    fail "the commit is missing; use a clone with the whole history"
mkdir -p "$folder/source"
git archive "$commit" | tar -x -C "$folder/source"

# The build links the RocksDB that `make tools` has compiled.
[ "$(rocksdb_version Cargo.lock)" = "$(rocksdb_version "$folder/source/Cargo.lock")" ] ||
    fail "it needs another version of RocksDB; choose a later commit in $0"
"${CARGO:-cargo}" build --release --locked --bin acquaint \
    --manifest-path "$folder/source/Cargo.toml" --target-dir "$folder"

cat >"$folder/acquaint" <<'END'
#!/bin/sh
# Runs the baseline. It refuses a configuration with the scope `restore`, which no benchmark needs.
set -eu
if [ "$1" = serve ]; then
    sed -i.present 's/ "restore",//' "$3"
fi
exec "$(dirname "$0")/release/acquaint" "$@"
END
chmod +x "$folder/acquaint"

ACQUAINT_TEST_BIN="$folder/acquaint" BENCH_COMMIT="$commit" \
    "$target/release/bench" full --out "$folder" --json "benches/results/$commit.json"
echo "wrote benches/results/$commit.json"
