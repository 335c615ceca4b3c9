"""Threads, asyncio and a child process feed a connection to the next of three hosts."""
import asyncio
import random
import subprocess
import sys
import time
import uuid


def draw():
    time.sleep(random.random() / 100)
    return f"{uuid.uuid4()} {time.time_ns()} {hash('text')} {id(object())}\n".encode()


async def main(me):
    accepted = asyncio.Queue()
    await asyncio.start_server(lambda *pair: accepted.put(pair), f"n{me}", 7000)
    await asyncio.sleep(1)
    _, out = await asyncio.open_connection(f"n{me % 3 + 1}", 7000)
    out.write(subprocess.check_output(["date", "+%N"]))
    for line in asyncio.as_completed([asyncio.to_thread(draw) for _ in range(199)]):
        out.write(await line)
    out.close()
    reader, _ = await accepted.get()
    sys.stdout.buffer.write(await reader.read())


asyncio.run(main(int(sys.argv[1])))
