//go:build linux

package tests

import (
	"bufio"
	"encoding/json"
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const firstCommit = "git init -q && git config user.name a && git config user.email a@example.com && " +
	"git config commit.gpgsign false && git add . && git commit -qm first"

// workflow returns the command of the manual's workflow.
func workflow(t *testing.T) string {
	page, err := os.ReadFile("../../docs/howto/find-flaky-tests.md")
	require.NoError(t, err)
	words := strings.Fields(group(t, `(?s)run: >-\s+(lightcone test .*?)\n +- `, string(page)))
	return "unset GITHUB_WORKSPACE; " + strings.Join(words, " ")
}

// pullRequest commits a project without its tests, and then with them.
func (p *project) pullRequest() {
	p.run(0, firstCommit+" && git rm -q --cached *_test.go && git commit -qm base && git add . && git commit -qm tests")
}

func TestFlakyWorkflowOnlyWarnsOfAGenerousGuard(t *testing.T) {
	p := newProject(t, "safety-timeout")
	p.replace("x_test.go", "250 *", "100 *") // more seeds exceed it
	p.pullRequest()
	require.Contains(t, p.run(0, workflow(t)), "title=Flaky with a long delay%3A TestDoesNotHang::")
	p.run(1, workflow(t)+" --fail-on long-delay")
}

func TestFlakyWorkflowOnlyWarnsOfASecondRun(t *testing.T) {
	p := newProject(t, "ci-readers")
	p.write("o_test.go", `package ok; import "testing"; var runs int
func TestOnce(t *testing.T) { if runs++; runs > 1 { t.Fatal("again") } }`)
	p.pullRequest()
	require.Regexp(t, `\n::warning .*fails when it runs twice`, p.run(0, workflow(t)+" --runs 3"))
	p.run(1, "lightcone test --runs 3 --fail-on order")

	p = newProject(t, "pollute")
	p.pullRequest()
	require.Regexp(t, `\n::error .*fails after TestSmallLimit`, p.run(1, workflow(t)+" --runs 3"))
}

// outputOf reads events as gotestsum does, with a line limit of 64 KiB, and returns their output.
func outputOf(t *testing.T, events string) string {
	var output strings.Builder
	var last string
	lines := bufio.NewScanner(strings.NewReader(events))
	for lines.Scan() {
		var e struct{ Action, Output string }
		require.NoError(t, json.Unmarshal(lines.Bytes(), &e), lines.Text())
		output.WriteString(e.Output)
		last = e.Action
	}
	require.NoError(t, lines.Err())
	require.Contains(t, []string{"pass", "fail", "skip"}, last)
	return output.String()
}

func TestFlakyEventsAreAllThatIsPrinted(t *testing.T) {
	p := newProject(t, "ci-readers")
	p.write("long_test.go", `package ok; import ("strings"; "testing"); func TestLong(t *testing.T) { t.Log(strings.Repeat("€", 30000)) }`)
	output := outputOf(t, p.run(0, "lightcone test --runs 2 -json --known known.txt --write-known more.txt"))
	require.Contains(t, output, "not fixed yet")
	require.Contains(t, output, "added 0 known failures")
	require.Contains(t, output, strings.Repeat("€", 30000))

	p.run(0, firstCommit)
	require.Contains(t, outputOf(t, p.run(0, "lightcone test -json --since HEAD")), "affect 0 of 1 package")
	require.Contains(t, p.run(2, "lightcone test -json -run OK >/dev/full"), "cannot print the report")
}

func TestFlakyJUnitHasWhatJenkinsRequires(t *testing.T) {
	p := newProject(t, "ci-readers")
	p.write(".gitignore", "*.xml")
	const old = "<?xml version=\"1.0\"?>\n<testsuites></testsuites>\n"
	p.write("old.xml", old)
	p.run(0, firstCommit+" && ln old.xml junit.xml && ln -s junit.xml link.xml")
	p.run(1, "lightcone test --runs 1 --junit link.xml")
	require.Contains(t, p.read("junit.xml"), `tests="2" failures="1" errors="0"`)
	require.Equal(t, old, p.read("old.xml"), "a file that is written in place can be cut off")
	require.Contains(t, p.run(0, "lightcone test -run OK --junit /dev/stdout"), "<testsuites>")

	p.run(0, "lightcone test --since HEAD --junit junit.xml")
	var report struct {
		Skipped []string `xml:"testsuite>testcase>skipped"`
	}
	require.NoError(t, xml.Unmarshal([]byte(p.read("junit.xml")), &report))
	require.Len(t, report.Skipped, 1)
}

// obeyed returns the workflow commands that GitHub's runner takes from a log. See ActionCommandManager.cs in actions/runner.
func obeyed(log string) (commands []string) {
	command := regexp.MustCompile(`^\s*::([^ :]+).*?::(.*)|##\[(\S+)\](.*)`)
	token := ""
	for _, line := range strings.FieldsFunc(log, func(r rune) bool { return r == '\n' || r == '\r' }) {
		m := command.FindStringSubmatch(line)
		switch {
		case m == nil:
		case token != "":
			token = strings.TrimPrefix(token, m[1]+m[3])
		case m[1]+m[3] == "stop-commands":
			token = m[2] + m[4]
		default:
			commands = append(commands, line)
		}
	}
	return commands
}

func TestFlakyOutputIsNoWorkflowCommand(t *testing.T) {
	p := newProject(t, "workflow-commands")
	p.replace("a_test.go", `t.Error("got\n::error::from the test\n::stop-commands::abc")`,
		`t.Run("##[error]name", func(t *testing.T) { t.Error("got\n::error::from the test\r::notice::a\n::stop-commands::abc") })`)
	for _, flags := range []string{"", "-v", "-json"} {
		out := p.run(1, "lightcone test --runs 2 --github "+flags)
		require.Contains(t, out, "error::from the test")
		commands := obeyed(out)
		require.Len(t, commands, 1, out)
		require.Regexp(t, `^::error file=.*a_test.go,`, commands[0])
	}
}

func TestFlakyCommandsRepeatTheTimeZone(t *testing.T) {
	p := newProject(t, "tz-replay")
	for _, zone := range []string{"TZ=UTC", "TZ="} {
		out := p.run(1, zone+` lightcone test --seed 4 --out "it's here"`)
		digest := group(t, `the digest (\w+)`, out)
		require.Contains(t, p.run(1, "unset TZ; "+group(t, `replay: (.*)`, out)), digest)
		require.Contains(t, p.run(1, "TZ=Asia/Tokyo "+group(t, `confirm a fix: (.*)`, out)), "and so is the failure")
	}

	out := newProject(t, "time-zone").run(1, "unset TZ; lightcone test")
	p = newProject(t, "time-zone")
	p.run(1, "export TZ=UTC; "+group(t, `replay: (.*)`, out))
	p.run(1, "export TZ=UTC; "+group(t, `confirm a fix: (.*)`, out))
}

func TestPrintedCommandsKeepTheBuildTags(t *testing.T) {
	p := newProject(t, "goflags-tags")
	out := p.run(1, "GOFLAGS=-tags=integration lightcone test --runs 1")
	p.run(1, group(t, `replay: (.*)`, out))

	p.write("slow/s_test.go", `//go:build slow

package slow
import ("errors"; "testing"; "lightcone/sim"; "lightcone/sim/simtest")
func TestSeeds(t *testing.T) { simtest.Each(t, 1, func(uint64, []sim.Observer) error { return errors.New("planted") }) }`)
	out = p.run(1, goTest+"-tags slow ./slow")
	require.Contains(t, p.run(1, group(t, `replay: (.*)`, out)+" -vet=off"), "planted")
}

func TestFlakyDamagedReproNamesItsLine(t *testing.T) {
	p := newProject(t, "ci-readers")
	p.write("comma.json", "{\"format\": \"lightcone test repro 1\",\n\"package\": [,\n\"x\"]}")
	require.Contains(t, p.run(2, "lightcone test --repro comma.json"), "comma.json: line 2, column 13: invalid JSON")
	p.write("null.json", `{"format": "lightcone test repro 1", "flags": {"timeout": null}}`)
	require.Contains(t, p.run(2, "lightcone test --repro null.json"), "flags.timeout is missing")
	require.Contains(t, p.run(2, "lightcone test --repro go.mod"), "want a JSON file with the format")
	require.Contains(t, p.run(2, "ulimit -v 8000000; lightcone test --repro /dev/zero"), "too large")
}

func TestFlakyFileThatTheLogNamesIsSaved(t *testing.T) {
	p := newProject(t, "lost-file")
	p.replace("lost_test.go", `	t.Fatal("no agreement")`, `
	removed := t.TempDir() + "/the state"
	for _, name := range []string{removed, "got.txt", "ot.txt", "agreement"} {
		os.WriteFile(name, []byte("state"), 0o644)
	}
	os.ReadFile("go.mod")
	t.Fatal("no agreement in", removed, "on /etc/hosts and go.mod; see got.txt.")`)
	out := p.run(1, "lightcone test --seed 1")
	require.Equal(t, 3, strings.Count(out, "copy of "), out)
	for name, want := range map[string]string{`timeline-\d+\.html`: "<p>what happened</p>", "the state": "state", "got.txt": "state"} {
		file := group(t, `copy of /.*/`+name+`: (.*)`, out)
		require.Equal(t, filepath.Dir(group(t, `\n +log: (.*)`, out)), filepath.Dir(file))
		data, err := os.ReadFile(file)
		require.NoError(t, err)
		require.Equal(t, want, string(data))
	}
}

func TestFlakyPluginGetsNoAdviceAboutCgo(t *testing.T) {
	p := newProject(t, "plugin-load")
	if strings.TrimSpace(p.run(0, "go env CGO_ENABLED")) != "1" {
		t.Skip("plugins need cgo")
	}
	out := p.run(4, "lightcone test --runs 1")
	require.Regexp(t, `TestLoad: plugins cannot be simulated \(called by .* at load_test.go:9\)`, out)
	require.NotContains(t, out, "CGO_ENABLED")
}
