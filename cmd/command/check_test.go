package command

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

const histories = "../../sim/check/testdata/histories/"

func TestCheck(t *testing.T) {
	for _, c := range []struct {
		file string
		args []string
		code int
		says string
	}{
		{"no-time", nil, exitPass, "2 operations of a register, inferred from read, write\n  ok        linearizable: 2 operations"},
		{"time-steps-back", []string{"--model", "register"}, exitPass, "2 operations of a register\n"},
		{"one-after-the-other-at-one-time", nil, exitFailed, `.edn:3,4`},
		{"starts-at-zero", nil, exitFailed, `the check passes if the initial state was "0": --initial 0`},
		{"starts-at-zero", []string{"--initial", "0", "--checks", "linearizable,causal"}, exitPass, "  ok        causal: "},
		{"nemesis-and-tags", nil, exitPass, "3 operations: 2 of a register, inferred from read, write; 1 of unknown outcome; skipped because they have no client: 1"},
		{"lock", nil, exitFailed, "c1 acquired the lock at 3ns..4ns, but c0 had held it since 1ns..2ns"},
		{"queue", []string{"--model", "queue"}, exitFailed, "c1 dequeued 2 at 5ns..6ns, but 1 was before it"},
	} {
		t.Run(c.file, func(t *testing.T) {
			code, out, errs := lightcone(t, append([]string{"check", histories + c.file + ".edn"}, c.args...)...)
			require.Equal(t, c.code, code, errs)
			require.Contains(t, out, c.says)
			require.Empty(t, errs)
		})
	}
}

// With several files, the worst result sets the exit code. A violation outranks an unreadable file, which outranks an
// undecided check.
func TestCheckSeveral(t *testing.T) {
	dir := t.TempDir()
	broken, vain := filepath.Join(dir, "broken.edn"), filepath.Join(dir, "vain.csv")
	require.NoError(t, os.WriteFile(broken, []byte("{:process 0 :type :ok :f :read}"), 0o644))
	require.NoError(t, os.WriteFile(vain, []byte("client,op,value,outcome\n1,write,1,unknown\n"), 0o644))
	good, bad := histories+"no-time.edn", histories+"queue.edn"
	for _, c := range []struct {
		files []string
		code  int
	}{{[]string{good, good}, exitPass}, {[]string{vain, good}, exitUndecided}, {[]string{good, broken, vain}, exitUsage}, {[]string{bad, broken, vain}, exitFailed}} {
		code, _, _ := lightcone(t, append([]string{"check"}, c.files...)...)
		require.Equal(t, c.code, code, "%v", c.files)
	}
	_, _, errs := lightcone(t, "check", broken)
	require.Contains(t, errs, "broken.edn: check: history line 1: process 0 completes an operation that it did not invoke")
}

func TestCheckWritesWhatItFound(t *testing.T) {
	out := filepath.Join(t.TempDir(), "found")
	code, text, errs := lightcone(t, "check", histories+"queue.edn", histories+"no-time.edn", "--out", out, "--json")
	require.Equal(t, exitFailed, code, errs)
	var doc struct {
		Histories []struct {
			Verdicts []struct {
				Verdict string
				Witness []struct{ Lines []int }
			}
		}
		Files []string
	}
	require.NoError(t, json.Unmarshal([]byte(text), &doc))
	require.Len(t, doc.Histories, 2)
	require.Equal(t, "violated", doc.Histories[0].Verdicts[0].Verdict)
	require.Equal(t, []int{1, 2}, doc.Histories[0].Verdicts[0].Witness[0].Lines)
	require.Equal(t, "ok", doc.Histories[1].Verdicts[0].Verdict)
	for _, name := range []string{"1-witness-linearizable.txt", "1-witness-linearizable.svg", "check.json"} {
		require.FileExists(t, filepath.Join(out, name))
		require.Contains(t, doc.Files, filepath.Join(out, name))
	}
	code, _, errs = lightcone(t, "check", histories+"no-time.edn", "--out", out)
	require.Equal(t, exitPass, code, "results are replaced by later ones: %s", errs)
	require.NoFileExists(t, filepath.Join(out, "1-witness-linearizable.txt"))
}

func TestCheckRefuses(t *testing.T) {
	for _, c := range []struct {
		args []string
		want string
	}{
		{nil, "check has no arguments, want history files"},
		{[]string{"x", "--model", "stack"}, `--model is "stack", want one of register, map`},
		{[]string{"x", "--checks", "linear"}, `--checks is "linear", want one of linearizable`},
		{[]string{"x", "--budget", "0"}, "--budget is 0, want at least 1"},
		{[]string{"nowhere.edn"}, "nowhere.edn: open nowhere.edn: no such file"},
		{[]string{histories + "queue.edn", "--model", "lock"}, "a lock has no enqueue, want only acquire, release"},
		{[]string{histories + "no-time.edn", "--convert", "x.txt"}, `--convert is "x.txt", want a name that ends in .jsonl, .edn or .csv`},
		{[]string{"x", "y", "--convert", "x.csv"}, "--convert got 2 histories, want one"},
		{[]string{histories + "queue.edn", "--convert", "x.csv"}, "a history of a queue, want a register or a map"},
		{[]string{histories + "queue.edn", "--checks", "causal"}, `a check of a queue is "causal", want linearizable`},
	} {
		code, _, errs := lightcone(t, append([]string{"check"}, c.args...)...)
		require.Equal(t, exitUsage, code)
		require.Contains(t, errs, c.want)
	}
}

// The report on a history is a full sentence that uses the clients' names.
func TestCheckSpeaksPlainly(t *testing.T) {
	for _, c := range []struct{ text, model, says string }{
		{"client,op,value\nalice,write,1\nbob,read,2\n", "register", "    bob  get register: \"2\"  |"},
		{"client,op,value\n1,write,1\n", "register", "  1 operation of a register\n  undecided linearizable: nothing was read in 1 operation"},
		{"client,op,value\n1,dequeue,\n", "queue", "linearizable: 1 operation has a linearization"},
		{"client,op,value\n1,add,a\n2,read,[]\n", "set", ", once c2 found no a in the set ("},
		{"client,op\n1,acquire\n2,release\n", "lock", "c2 released the lock "},
		{"client,op,value\n1,increment,\n2,read,5\n", "counter", ", but the sum was 1\n"},
		{"client,op,value\n1,dequeue,7\n", "queue", `the check passes if the initial state was "7": --initial 7`},
		{"client,op,value,account\n1,write,1,x\n1,read,1,x\n", "register", "; unknown columns, ignored: account\n"},
		{`{"client":1,"op":"write","value":1,"account":"x"}`, "register", "; unknown names, ignored: account\n"},
	} {
		file := filepath.Join(t.TempDir(), "history.csv")
		require.NoError(t, os.WriteFile(file, []byte(c.text), 0o644))
		_, out, errs := lightcone(t, "check", file, "--model", c.model)
		require.Empty(t, errs)
		require.Contains(t, out, c.says)
	}
}

func TestCheckDecodesAHistory(t *testing.T) {
	t.Chdir(t.TempDir())
	const stale = "client,op,key,value,result,invoke,return\n0,write,é,1,,1,2\n1,read,é,,,3,4\n"
	for name, text := range map[string]string{"wide.csv": wide(stale), "latin.csv": latin1(stale)} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o644))
		code, out, errs := lightcone(t, "check", name)
		require.Equal(t, exitFailed, code, errs)
		require.Contains(t, out, "é", name)
	}
}
