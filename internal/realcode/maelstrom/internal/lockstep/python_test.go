package lockstep

import (
	"flag"
	"testing"
)

var pythonCommandName = flag.String("python", "python3", "the interpreter for the Python tests")

func pythonPrelude(t *testing.T) string {
	needs(t, *pythonCommandName)
	t.Setenv("PYTHONUNBUFFERED", "")
	return "#!/usr/bin/env " + *pythonCommandName + `
import os, select, sys, threading, time
def say(x): print((x.decode() if isinstance(x, bytes) else str(x)).strip() + "\n", end="", flush=True)
def go(f, *args, **options):
    thread = threading.Thread(target=f, args=args, **options)
    thread.start()
    return thread
`
}

func TestPythonInput(t *testing.T) {
	testSnippets(t, "x.py", pythonPrelude(t), []snippet{
		{"iteration", "for line in sys.stdin: say(line)", echoed},
		{"input", "while True: print(input())", echoed}, // input flushes
		{"fileinput", "import fileinput\nfor line in fileinput.input(): say(line)", echoed},
		{"buffer", "for line in sys.stdin.buffer: say(line)", echoed},
		{"reopened", "for line in open('/dev/stdin'): say(line)", echoed},
		{"path", "import pathlib\nfor line in pathlib.Path('/dev/stdin').open(): say(line)", echoed},
		{"fdopen", "f = os.fdopen(os.dup(0), 'rb', 0)\nwhile True: say(f.read(99))", echoed},
		{"os.read", "while True: say(os.read(0, 99))", echoed},
		{"polling", "while True:\n if select.select([sys.stdin], [], [], 0)[0]: say(sys.stdin.readline())", echoed},
		{"oversleeping", `end, turns = time.time() + 3, 0
while time.time() < end:
 turns += 1
 say(input()) if select.select([0], [], [], 0)[0] else time.sleep(0.001)
say(300 <= turns < 330)
for _ in range(1000): select.select([0], [], [], 0), time.sleep(0.001)
say('exact')`, echoed + " True@3.0 exact@4.0 exited with status 0"},
		{"poll", "p = select.poll()\np.register(0, select.POLLIN)\nwhile True: say(input() if p.poll(7500) else '-')", echoed + " -@9.5"},
		{"selectors", "import selectors\ns = selectors.DefaultSelector()\ns.register(sys.stdin, 1)\nwhile s.select(): say(input())", echoed},
		{"two readers", "def read():\n while True: say(sys.stdin.readline())\ngo(read), go(read)", "[ab]@1.0 [ab]@1.0 c@2.0"},
		{"unflushed", "for line in sys.stdin: print(line)", ""},
		{"exception", "say(input())\n1 / 0", `a@1.0 exited with status 1 Traceback[^\n]*\n  File "[^"]*x.py".*ZeroDivisionError: division by zero`},
	})
}

func TestPythonAsyncio(t *testing.T) {
	testSnippets(t, "x.py", pythonPrelude(t)+"import asyncio\nasync def main():\n loop = asyncio.get_running_loop()\n", []snippet{
		{"to_thread", " while True: say(await asyncio.to_thread(sys.stdin.readline))\nasyncio.run(main())", echoed},
		{"add_reader", " loop.add_reader(0, lambda: say(input()))\n await asyncio.Future()\nasyncio.run(main())", echoed},
		{"pipes", ` reader = asyncio.StreamReader()
 await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
 writer = asyncio.StreamWriter(*await loop.connect_write_pipe(asyncio.streams.FlowControlMixin, sys.stdout), None, loop)
 async for line in reader:
  writer.write(line)
  await writer.drain()
asyncio.run(main())`, echoed},
		{"timers", ` loop.call_later(0.3, say, 'later')
 try: await asyncio.wait_for(asyncio.sleep(5), 0.7)
 except asyncio.TimeoutError: say(isinstance(asyncio.current_task(), asyncio.Future))
 for done in asyncio.as_completed([asyncio.sleep(n, n) for n in (2, 1)]): say(await done)
 while time.time() < 1700000003: await asyncio.sleep(0)
 say('spun')
asyncio.run(main())`, "later@0.3 True@0.7 1@1.7 2@2.7 spun@3.0 exited with status 0"},
	})
}

func TestPythonThreadsAndClocks(t *testing.T) {
	const exits = " exited with status 0"
	testSnippets(t, "x.py", pythonPrelude(t), []snippet{
		{"join", "t = go(time.sleep, 3)\nt.join(1)\nsay(t.is_alive())\nt.join()\nsay(t.is_alive())", "True@1.0 False@3.0" + exits},
		{"daemons", "go(sys.stdin.read, daemon=True)\nthreading.Timer(1.5, say, ['timer']).start()", "timer@1.5" + exits},
		{"locks", `r, s, b, c = threading.RLock(), threading.Semaphore(2), threading.Barrier(4), threading.Condition()
def work():
 with s: time.sleep(1)
 b.wait()
 with r, r: time.sleep(1)
 say('done')
for _ in range(4): go(work)
with c: say(c.wait(0.5))`, "False@0.5 done@3.0 done@4.0 done@5.0 done@6.0" + exits},
		{"queues", `import queue
for q in queue.Queue(1), queue.SimpleQueue():
 threading.Timer(1, q.put, ['item']).start()
 try:
  while True: say(q.get(timeout=2))
 except queue.Empty: say('empty')`, "item@1.0 empty@3.0 item@4.0 empty@6.0" + exits},
		{"futures", `from concurrent.futures import *
with ThreadPoolExecutor(2) as pool:
 for f in as_completed([pool.submit(lambda n: time.sleep(n) or n, n) for n in (4, 1, 2)]): say(f.result())`, "1@1.0 2@3.0 4@4.0" + exits},
		{"subprocess", "import subprocess\nsay(subprocess.run(['echo', 'child'], capture_output=True).stdout)", "child@0.0" + exits},
		{"own pid", "os.kill(os.getpid(), 0)\nos.killpg(os.getpid(), 0)\nsay('found')", "found@0.0" + exits},
		{"spinning", "e = threading.Event()\nthreading.Timer(1, e.set).start()\nwhile not e.wait(0): pass\nsay('set')", "set@1.0" + exits},
		{"clocks", `from datetime import *
import time
class Clock: now = time.monotonic
start = Clock().now(), time.perf_counter_ns()
time.sleep(2.5)
say((Clock().now() - start[0], time.perf_counter_ns() - start[1], time.time_ns()))
say(f"{datetime.now()} {datetime.now(timezone.utc):%S} {date.today()} {time.strftime('%X')}")`,
			`\(2.50000\d+, 250000\d{4}, 170000000250000\d{4}\)@2.5 2023-11-14 22:13:22.50000\d 22 2023-11-14 22:13:22@2.5` + exits},
		{"long work", "lock = threading.Lock()\nfor _ in range(100_000):\n with lock: pass\nsay('done')", "done@0.0" + exits},
	})
}

func TestPythonSeeds(t *testing.T) {
	testSeeded(t, "x.py", pythonPrelude(t)+`import asyncio, random, secrets, uuid
for x in random.random(), random.Random().random(), secrets.token_hex(), uuid.uuid4(), uuid.uuid1(), os.urandom(9).hex(), os.getpid(), hash('a'): say(x)
order, lock = [], threading.Lock()
def work(name):
 time.sleep(1)
 for _ in range(3):
  with lock: order.append(name)
for t in [go(work, name) for name in 'abcdefghijkl']: t.join()
say(''.join(order))
async def main():
 done, _ = await asyncio.wait([asyncio.create_task(asyncio.sleep(0, name)) for name in 'abcdefghijkl'])
 say(''.join(task.result() for task in done))
asyncio.run(main())
sys.stdin.read()`, 10)
}
