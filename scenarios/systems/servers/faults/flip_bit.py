#!/usr/bin/python3
"""A fault: flips one random bit in the files of a stopped server.

usage: --fault 'WAVETANK_ON=disk ./faults/flip_bit.py {id} VICTIM [PATTERN [BYTE]]'

It damages only the server with the id VICTIM, so that a majority keeps its data.
"""
import os
import pathlib
import random
import sys

own_id, victim = sys.argv[1:3]
pattern = sys.argv[3] if sys.argv[3:] else "*"
paths = sorted(path for path in pathlib.Path("/data").rglob(pattern)
               if path.is_file() and path.stat().st_size > 0)
if own_id == victim and paths:
    path = random.choices(paths, [path.stat().st_size for path in paths])[0]
    place = int(sys.argv[4]) if sys.argv[4:] else random.randrange(path.stat().st_size)
    file = os.open(path, os.O_RDWR)
    os.pwrite(file, bytes([os.pread(file, 1, place)[0] ^ 1 << random.randrange(8)]), place)
    os.fsync(file)
    print(f"flipped a bit of byte {place} in {path}")
