"""Turns a killed node's store into that of a replica whose state is behind its logs.

A kill leaves unapplied entries only by chance, and in one group. So this module edits RocksDB's
write-ahead log: after the first write of pending identity work, it keeps only the writes of log
entries. Every key and value is still one that the release wrote.
"""

import re
import struct
import zlib
from collections.abc import Iterator
from pathlib import Path

BLOCK_BYTES = 32768
FRAGMENT = struct.Struct("<IHB")  # checksum, length, kind
FULL, FIRST, MIDDLE, LAST = 1, 2, 3, 4
BATCH = struct.Struct("<QI")  # sequence number, operations
DELETE, PUT, DELETE_RANGE = 0x4, 0x5, 0xE
LOG, ROWS = 2, 6  # column families
PENDING_KEY = re.compile(rb"\x10\x00g.{8}l", re.DOTALL)


def hold_back_state(data_dir: Path, *, is_behind: bool = False) -> None:
    """With `is_behind`, no entry since the last start is applied."""
    path = max((data_dir / "db").glob("*.log"))
    written = list(batches(path.read_bytes()))
    first, _ = BATCH.unpack_from(written[0])
    kept = []
    for batch in written:
        parts = list(operations(batch))
        kept += [whole for kind, _, whole in parts if not is_behind or kind == (PUT, LOG)]
        is_behind |= any(kind == (PUT, ROWS) and PENDING_KEY.match(key) for kind, key, _ in parts)
    path.write_bytes(b"".join(fragments(BATCH.pack(first, len(kept)) + b"".join(kept))))
    last = struct.pack(">Q", first + len(kept) - 1)
    (data_dir / "synced").write_bytes(last + struct.pack(">I", zlib.crc32(last)))


def batches(log: bytes) -> Iterator[bytes]:
    batch = b""
    for start in range(0, len(log), BLOCK_BYTES):
        block = log[start : start + BLOCK_BYTES]
        while len(block) >= FRAGMENT.size:
            _, length, kind = FRAGMENT.unpack_from(block)
            end = FRAGMENT.size + length
            batch, block = batch + block[FRAGMENT.size : end], block[end:]
            if kind in (FULL, LAST):
                yield batch
                batch = b""


def operations(batch: bytes) -> Iterator[tuple[tuple[int, int], bytes, bytes]]:
    """The kind with the column family, the key, and all bytes of each operation."""
    start = BATCH.size
    while start < len(batch):
        kind, family = batch[start : start + 2]
        key, end = sized(batch, start + 2)
        if kind in (PUT, DELETE_RANGE):
            _, end = sized(batch, end)
        elif kind != DELETE:
            raise ValueError(f"unknown operation {kind} in the write-ahead log")
        yield (kind, family), key, batch[start:end]
        start = end


def sized(batch: bytes, at: int) -> tuple[bytes, int]:
    """The bytes that follow a varint with their length, and their end."""
    length = shift = 0
    while True:
        byte, at = batch[at], at + 1
        length, shift = length | (byte & 0x7F) << shift, shift + 7
        if byte < 0x80:
            return batch[at : at + length], at + length


def fragments(batch: bytes) -> Iterator[bytes]:
    room = BLOCK_BYTES - FRAGMENT.size
    for start in range(0, len(batch), room):
        part, is_last = batch[start : start + room], start + room >= len(batch)
        kind = (LAST if is_last else MIDDLE) if start else (FULL if is_last else FIRST)
        yield FRAGMENT.pack(masked_crc32c(bytes([kind]) + part), len(part), kind) + part


def masked_crc32c(data: bytes) -> int:
    crc = 0xFFFFFFFF
    for byte in data:
        crc ^= byte
        for _ in range(8):
            crc = crc >> 1 ^ (0x82F63B78 if crc & 1 else 0)
    crc ^= 0xFFFFFFFF
    return ((crc >> 15 | crc << 17) + 0xA282EAD8) & 0xFFFFFFFF
