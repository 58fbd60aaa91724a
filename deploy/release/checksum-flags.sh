#!/bin/sh
# Prints the compiler flags that enable the checksum instructions of this processor in RocksDB.
#
# Checksums of the log and of blocks then take one instruction a word. On x86 RocksDB chooses when
# it is compiled; every x86 processor since 2010 has them. On Arm it also checks the processor when
# it runs.
set -eu

case "$(uname -m)" in
x86_64) echo "-msse4.2 -mpclmul" ;;
aarch64) echo "-march=armv8-a+crc+crypto" ;;
esac
