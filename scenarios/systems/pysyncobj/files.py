"""Files with `open`, `mmap` and `rename`, on the simulated disk.

Each change is a record in one file of the host: a CRC-32 of the rest (4 bytes), HEAD, and data.
A start repeats the records up to the first damaged one. So a crash keeps the changes in their
order, and each one whole. No real file system promises more.
"""

import struct
import zlib

from host import Host

RECORDS = b"files"
HEAD = struct.Struct("<BIQI")  # kind, number of the file, offset, size of the data
CREATE, WRITE, RESIZE, RENAME = range(4)


class Files:
    def __init__(self, host: Host) -> None:
        self.host = host
        self.numbers: dict[str, int] = {}
        self.contents: list[bytearray] = []
        self.size = 0
        records = host.read(RECORDS)
        while (begin := self.size + 4 + HEAD.size) <= len(records):
            kind, number, offset, size = HEAD.unpack_from(records, self.size + 4)
            checksum = int.from_bytes(records[self.size:self.size + 4], "little")
            if checksum != zlib.crc32(records[self.size + 4:begin + size]):
                break
            self.carry_out(kind, number, offset, records[begin:begin + size])
            self.size = begin + size
        if self.size < len(records):
            host.truncate(RECORDS, self.size)
            host.sync()
        self.synced = self.size

    def carry_out(self, kind: int, number: int, offset: int, data: bytes) -> None:
        if kind == WRITE:
            self.contents[number][offset:offset + len(data)] = data
        elif kind == RESIZE:
            self.contents[number] += bytes(offset - len(self.contents[number]))
        else:
            if kind == CREATE:
                self.contents.append(bytearray())
            self.numbers = {name: each for name, each in self.numbers.items() if each != number}
            self.numbers[data.decode()] = number

    def change(self, kind: int, number: int, offset: int, data: bytes) -> None:
        self.carry_out(kind, number, offset, data)
        record = HEAD.pack(kind, number, offset, len(data)) + data
        self.host.write(RECORDS, self.size, zlib.crc32(record).to_bytes(4, "little") + record)
        self.size += 4 + len(record)

    def sync(self) -> None:
        if self.synced < self.size:
            self.host.sync()
            self.synced = self.size

    def exists(self, name: str) -> bool:
        return name in self.numbers

    def open(self, name: str, mode: str) -> "File":
        if mode == "wb":
            self.change(CREATE, len(self.contents), 0, name.encode())
        if name not in self.numbers:
            raise FileNotFoundError(name)
        return File(self, self.numbers[name])

    def rename(self, old: str, new: str) -> None:
        self.change(RENAME, self.numbers[old], 0, new.encode())


class File:
    """An open file. It is also its own descriptor and its own `mmap`."""

    def __init__(self, files: Files, number: int) -> None:
        self.files = files
        self.number = number
        self.content = files.contents[number]
        self.position = 0

    def __enter__(self) -> "File":
        return self

    def __exit__(self, *exception: object) -> None:
        pass

    def fileno(self) -> "File":
        return self

    def read(self, size: int | None = None) -> bytes:
        data = self[self.position:None if size is None else self.position + size]
        self.position += len(data)
        return data

    def write(self, data: bytes) -> None:
        self.files.change(WRITE, self.number, self.position, data)
        self.position += len(data)

    def flush(self) -> None:
        """Nothing is buffered. This is not `mmap.flush`, which a running SyncObj never calls."""

    close = flush

    def size(self) -> int:
        return len(self.content)

    def resize(self, size: int) -> None:
        self.files.change(RESIZE, self.number, size, b"")

    def __getitem__(self, part: slice) -> bytes:
        return bytes(self.content[part])

    def __setitem__(self, part: slice, data: bytes) -> None:
        if part.stop > len(self.content):
            raise IndexError("mmap slice assignment is wrong size")  # as the real one does
        self.files.change(WRITE, self.number, part.start, data)
