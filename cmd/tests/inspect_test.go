//go:build linux

package tests

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
)

// loggingRegister returns the project register with a failure in found, and its replay with a new log line in look.
func loggingRegister(t *testing.T) *project {
	p := newProject(t, "register")
	p.run(1, "lightcone hunt scenario.yaml --out found")
	p.apply("_log-line")
	require.Contains(t, p.run(1, "lightcone replay found/repro.json --out look"), "the digest matches")
	return p
}

// lineOf returns the number of the first line of look/timeline.txt that ends with a match of a pattern.
func (p *project) lineOf(pattern string) string {
	return group(p.t, `(?m)^ *(\d+) .*`+pattern+`$`, p.read("look/timeline.txt"))
}

func TestLookingInsideAFailure(t *testing.T) {
	register := loggingRegister(t)
	timeline := register.read("look/timeline.txt")
	lastSaved := group(t, `(?s).*saving +(\d+).*power fails`, timeline)
	subtest := func(name string, test func(t *testing.T, p *project)) {
		t.Run(name, func(t *testing.T) {
			p := *register
			p.t = t
			test(t, &p)
		})
	}
	const at = "lightcone replay found/repro.json --out at --at "

	subtest("merged log", func(t *testing.T, p *project) {
		require.Regexp(t, `load +op +invoke put x = "1"\n.* db +log .* saving +1\n.* load +op +ok put x = "1"`, timeline)
		require.Regexp(t, `1\.000000s +db +fault +power fails\n.* 1\.000000s +db +fault +lost \d+ unsynced bytes`, timeline)
		require.Equal(t, strings.Count(p.read("look/db.log"), "saving"), strings.Count(timeline, "saving"))
		for i, line := range strings.Split(strings.TrimSpace(timeline), "\n") {
			require.Equal(t, strconv.Itoa(i+1), strings.Fields(line)[0])
		}
	})
	subtest("stacks and files", func(t *testing.T, p *project) {
		valueAt := func(line string) string {
			p.run(1, at+line)
			return strings.TrimSpace(p.read("at/files/data/value"))
		}
		require.Empty(t, valueAt(p.lineOf("saving +1")), "the write follows the log line, in the same event")
		require.Regexp(t, `\Agoroutine \d+ \[running\]:(\n .*)+/db/save.go:10\n`, p.read("at/stacks.txt"))
		require.Equal(t, "1", valueAt(p.lineOf(`ok put x = "1"`)+" --node db"))
		require.Equal(t, lastSaved, valueAt(p.lineOf("power fails")))
		readLater := group(t, `(?s)restarts.*?ok get x: "(\d*)"`, timeline)
		require.Equal(t, readLater, valueAt(p.lineOf("lost .*")))
	})
	subtest("the printed command", func(t *testing.T, p *project) {
		printed := group(t, `at one of its lines: (.*)LINE`, p.run(1, "lightcone replay found/repro.json --out again"))
		p.run(1, printed+p.lineOf("power fails")+" --out there")
		require.Equal(t, timeline, p.read("there/timeline.txt"))
		require.Equal(t, lastSaved, strings.TrimSpace(p.read("there/files/data/value")))
	})
	subtest("bad flags", func(t *testing.T, p *project) {
		require.Contains(t, p.run(2, at+"9999"), "from 1 to")
		require.Contains(t, p.run(2, at+"0"), "counting from 1")
		require.Contains(t, p.run(2, at+"1 --node n0"), "one of db, load")
		require.Contains(t, p.run(2, at+p.lineOf("the run ends")), "add --node")
		require.Contains(t, p.run(2, at+p.lineOf("lost .*")+" --debug"), "no process")
		require.Contains(t, p.run(2, "lightcone replay found/repro.json --debug"), "need --at")
		require.Contains(t, p.run(2, "lightcone replay found/repro.json --out found/"), "replace the repro")
		require.Contains(t, p.run(2, "lightcone trace found/repro.json --seed 2"), "its own seed")
		p.run(1, at+p.lineOf("power fails"))
		p.write("at/files/data/mine", "")
		require.Contains(t, p.run(2, at+"1"), "another file (files/data/mine)")
	})
	subtest("diagrams", func(t *testing.T, p *project) {
		label := fmt.Sprintf("L%s saving %s", p.lineOf("saving +"+lastSaved), lastSaved)
		require.Contains(t, p.run(1, "lightcone trace found/repro.json"), "logs: "+label)
		require.Contains(t, p.read("look/trace.svg"), label+"</text>")
		require.Equal(t, p.read("found/trace.jsonl"), p.read("look/trace.jsonl"))
	})
	subtest("host names", func(t *testing.T, p *project) {
		require.Contains(t, p.read("found/past.txt"), "load sends")
		p.run(1, `grep -E '\b[nc][01]\b' found/*.txt found/*.svg found/report.* found/summary.json`)

		p.write("look/edited.json", strings.Replace(p.read("look/repro.json"), "1s crash", "900ms crash", 1))
		out := p.run(3, "lightcone replay look/edited.json")
		require.Regexp(t, `now +900ms db crashes`, out)
		require.NotRegexp(t, `\bn-?\d\b|event \d`, out)
	})
	subtest("saved scenario", func(t *testing.T, p *project) {
		seed := group(t, `"seed": (\d+)`, p.read("found/repro.json"))
		p.run(1, "lightcone run scenario.yaml --out saved --shrink 0 --seed "+seed)
		p.run(1, "cd saved && lightcone run --out ../again --shrink 0 --seed "+seed)
		require.Contains(t, p.read("again/db.log"), "saving")
	})
	subtest("changed code", func(t *testing.T, p *project) {
		p.apply("_fix")
		p.run(0, "lightcone replay found/repro.json --out fixed; grep 'power fails' fixed/timeline.txt")
		require.NotContains(t, p.read("fixed/timeline.txt"), "saving")
		require.Contains(t, p.run(0, "lightcone trace found/repro.json"), "not the recorded run")
	})
}

func TestEveryKindOfLineCanBeInspected(t *testing.T) {
	p := newProject(t, "log-lines")
	p.replace("db/main.go", "save(first)", `fmt.Print("one "); save(first); fmt.Print("line\nanother\n"); println("built in")`)
	p.replace("load/main.go", "\t}\n}", "\t}\n\tpanic(\"done\")\n}")
	p.write("scenario.yaml", p.read("scenario.yaml")+`faults:
  - {kind: pause, node: db, at: 100ms, for: 20ms}
  - {kind: kill, node: db, at: 200ms, for: 20ms}
  - {kind: terminate, node: db, at: 300ms, for: 20ms}
  - {kind: partition, from: [db], to: [load], at: 400ms, for: 20ms}
  - {kind: failpoint, action: crash, node: db, at: 500ms, for: 900ms}
`)
	var timeline string
	for seed := 1; !strings.Contains(timeline, "fault   failpoint: power failure"); seed++ {
		require.Less(t, seed, 20, "no failpoint has hit")
		p.run(1, fmt.Sprint("lightcone run scenario.yaml --shrink 0 --out look --seed ", seed))
		timeline = p.read("look/timeline.txt")
	}
	require.Regexp(t, `db +fault +SIGKILL\n.* db +system +the process ends`, timeline)
	require.Contains(t, timeline, " one line\n")
	require.NotRegexp(t, `\bn[01]\b`, timeline)
	const at = "lightcone replay look/repro.json --out at --at "
	digits := regexp.MustCompile(` *\d+`)
	seen := map[string]bool{}
	for line := range strings.Lines(timeline) {
		if kind := digits.ReplaceAllString(line, ""); !seen[kind] {
			seen[kind] = true
			require.Contains(t, p.run(1, at+strings.Fields(line)[0]+" --node db"), line)
		}
	}
	require.Regexp(t, `at this line:(\n .*)+load/main.go`, p.run(1, at+p.lineOf("panic: done")))
}

func TestDelveStopsAtALineOfTheMergedLog(t *testing.T) {
	tier.OnlyFull(t, "needs Delve, and builds the standard library without optimizations")
	p := loggingRegister(t)
	p.env = append(p.env, "XDG_CONFIG_HOME="+t.TempDir())
	debug := func(line, commands string) string {
		command := group(t, `debug: (.*)`, p.run(1, "lightcone replay found/repro.json --out 'a b' --debug --at "+line))
		command = strings.Replace(command, "dlv exec", "dlv exec --allow-non-terminal-interactive", 1)
		p.write("commands", commands+"\ncontinue\nexit\n")
		return p.run(0, command+" <commands")
	}
	value := group(t, `(?s).*saving +(\d+).*power fails`, p.read("look/timeline.txt"))
	require.Regexp(t, `(?s)save.go:10.*" +`+value+`".*has reached its end`, debug(p.lineOf("saving +"+value), "print string(value)"))
	require.Regexp(t, `(?s)saving +`+value+`.*main.go:24.*"value"`, debug(p.lineOf("power fails"), "print f.file.name"))
	require.Contains(t, debug(p.lineOf("saving +1"), "set f = nil"), "behaves differently")
}
