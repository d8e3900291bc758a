package lockstep

import "testing"

func TestJavaScriptInput(t *testing.T) {
	needs(t, "node")
	testSnippets(t, "x.js", "const fs = require('fs'), readline = require('readline'), say = console.log;\n", []snippet{
		{"readline", "readline.createInterface({input: process.stdin}).on('line', say)", echoed},
		{"data", "process.stdin.setEncoding('utf8').on('data', d => process.stdout.write(d))", echoed},
		{"pipe", "fs.createReadStream('/dev/stdin').pipe(process.stdout)", echoed},
		{"readSync", "for (const b = Buffer.alloc(1); fs.readSync(0, b); ) fs.writeSync(1, b)", echoed},
		{"files", "process.stdin.once('data', d => fs.writeFile('f', d, async () => fs.writeSync(1, await fs.promises.readFile('f'))))", "a@1.0 b@1.0"},
		{"error", "setTimeout(() => { throw Error('broken') }, 500)", "exited with status 1 .*Error: broken.*"},
		{"rejection", "process.stdin.on('data', async () => { throw Error('broken') })", "exited with status 1 .*Error: broken.*"},
	})
}

func TestJavaScriptModulesAndTimers(t *testing.T) {
	needs(t, "node")
	const exits = " exited with status 0"
	testSnippets(t, "x.mjs", "import { setTimeout as sleep, setInterval as ticks } from 'timers/promises';\nconst say = console.log;\n", []snippet{
		{"for await", "for await (const chunk of process.stdin) process.stdout.write(chunk)", echoed},
		{"timers", `const refreshed = setTimeout(say, 1000, 'refreshed'), interval = setInterval(say, 400, 'tick');
			setTimeout(() => refreshed.refresh(), 500);
			setTimeout(clearInterval, 900, +interval);
			setTimeout(say, 1200, 'unref').unref();
			setTimeout(say, 5000, 'never').unref();
			clearImmediate(setImmediate(say, 'never'));
			setImmediate(say, 'immediate');
			queueMicrotask(() => say('microtask'));`, "microtask@0.0 immediate@0.0 tick@0.4 tick@0.8 unref@1.2 refreshed@1.5" + exits},
		{"own pid", "say(process.kill(process.pid, 0))", "true@0.0" + exits},
		{"heap", "for (let i = 0; i < 9; i++) setTimeout(say, 100 * (i * 4 % 9), i * 4 % 9)", "0@0.0 1@0.1 2@0.2 3@0.3 4@0.4 5@0.5 6@0.6 7@0.7 8@0.8" + exits},
		{"promises", `await sleep(9000, 0, {signal: AbortSignal.timeout(300)}).catch(e => say(e.name));
			for await (const x of ticks(500, 'tick')) { say(x); break }
			await (await import('util')).promisify(setTimeout)(200);
			say(new Date().toISOString(), Date.now(), performance.now(), new Date(5) instanceof Date);`,
			"AbortError@0.3 tick@0.8 2023-11-14T22:13:21.000Z 1700000001000 1000 true@1.0" + exits},
		{"long work", `for (let i = 0; i < 100_000; i++) Date.now();
			say('done');`, "done@0.0" + exits},
		{"spinning", `for (const start = process.hrtime(); process.hrtime(start)[0] < 1; );
			say('clock');
			let done;
			for (setTimeout(() => done = true, 1000); !done; ) await new Promise(setImmediate);
			say('immediate');`, "clock@1.0 immediate@2.0" + exits},
	})
}

func TestJavaScriptSeeds(t *testing.T) {
	needs(t, "node")
	testSeeded(t, "x.mjs", `import { randomBytes, randomInt, randomUUID, webcrypto } from 'node:crypto';
		for (const x of [Math.random(), randomBytes(9).toString('hex'), randomInt(1e9), randomUUID(), webcrypto.randomUUID(),
			webcrypto.getRandomValues(new Uint32Array(2))[1], process.pid]) console.log(x);
		process.stdin.resume();`, 7)
}
