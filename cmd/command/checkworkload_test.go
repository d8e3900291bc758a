package command

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// sequentialHistory writes a history in which each operation, "f|value|result", returns before the next begins.
func sequentialHistory(t *testing.T, ops ...string) string {
	var b strings.Builder
	for i, op := range ops {
		f := strings.Split(op, "|")
		fmt.Fprintf(&b, "{:process %d :type :invoke :f :%s :value %s}\n{:process %[1]d :type :ok :f :%[2]s :value %[4]s}\n", i, f[0], f[1], f[len(f)-1])
	}
	name := filepath.Join(t.TempDir(), "history.edn")
	require.NoError(t, os.WriteFile(name, []byte(b.String()), 0o644))
	return name
}

func TestCheckWorkloads(t *testing.T) {
	stale := []string{"txn|[[:append 1 1]]", "txn|[[:r 1 nil]]|[[:r 1 []]]"}
	overdrawn := []string{"read|nil|{0 5, 1 0}", "transfer|{:from 0 :to 1 :amount 6}", "read|nil|{0 -1, 1 6}"}
	preset := []string{"txn|[[:r 1 nil]]|[[:r 1 2]]", "txn|[[:w 1 1]]"}
	crossed := []string{"txn|[[:w 1 1] [:w 2 1]]", "txn|[[:w 1 2] [:w 2 2]]", "txn|[[:r 1 nil] [:r 2 nil]]|[[:r 1 1] [:r 2 2]]"}
	slowSet := []string{"add|1", "read|nil|[]", "read|nil|[1]"}
	for _, c := range []struct {
		flags string
		ops   []string
		code  int
		says  string
	}{
		{"", stale, exitFailed, "list-append workload, inferred from append\n  violated  strict-serializable: G-single-realtime"},
		{"--json", stale, exitFailed, `"explanation": "G-single-realtime`},
		{"--consistency-models serializable,read-atomic", stale, exitPass, "no anomalies in 2"},
		{"--consistency-models serialisable", stale, exitUsage, `did you mean "serializable"`},
		{"--checks causal", stale, exitUsage, "--checks applies only to objects"},
		{"--model rw-register", stale, exitUsage, "has the micro-operation append"},
		{"--model register", stale, exitUsage, "use --model list-append"},
		{"--model bank", stale, exitUsage, "want only transfer, read"},
		{"", []string{"txn|[[:w 1 1]]", "txn|[[:r 1 nil]]|[[:r 1 1]]"}, exitPass, "rw-register workload"},
		{"", []string{"txn|[[:w 1 1]]", "txn|[[:w 1 1]]"}, exitUndecided, "want unique values"},
		{"--initial 2", preset, exitPass, "started with key 1 = 2"},
		{"--starts-empty", preset, exitFailed, "no transaction wrote 2"},
		{"--starts-empty --allow-foreign-writes", preset, exitUsage, "remove one of them"},
		{"--consistency-models serializable", crossed, exitFailed, "no-version-order"},
		{"--consistency-models serializable --budget 1", crossed, exitUndecided, "did not finish"},
		{"", []string{"txn|[[:w 1 1]]", "txn|[[:r 1 nil]]|[[:r 1 2]]"}, exitFailed, "garbage-read"},
		{"--allow-foreign-writes", []string{"txn|[[:w 1 1]]", "txn|[[:r 1 nil]]|[[:r 1 2]]"}, exitPass, "no anomalies"},
		{"--model rw-register", []string{"txn|[[:r 1 nil]]|[[:r 1 0]]", "txn|[[:w 1 1]]", "txn|[[:r 1 nil]]|[[:r 1 0]]"}, exitFailed, "started with key 1 = 0"},
		{"--model rw-register --consistency-models serializable", []string{"txn|[[:r 1 nil] [:r 2 nil]]|[[:r 1 0] [:r 2 0]]",
			"txn|[[:r 2 nil] [:w 1 1]]|[[:r 2 0] [:w 1 1]]", "txn|[[:r 1 nil] [:w 2 1]]|[[:r 1 0] [:w 2 1]]"}, exitFailed, "G2-item"},
		{"--model txn-rw-register", preset, exitFailed, "no transaction wrote 2"},
		{"--model rw-register --starts-empty", preset, exitFailed, "no transaction wrote 2"},
		{"--model long-fork", []string{"read|[[:r 1 1] [:r 2 nil]]", "read|[[:r 2 1] [:r 1 nil]]"}, exitFailed, "saw the write of key 1 but not of 2"},
		{"--model long-fork", []string{"read|[[:r 1 1] [:r 2 1]]", "read|[[:r 2 1] [:r 1 nil]]"}, exitPass, "no fork in 2 reads"},
		{"", overdrawn, exitFailed, "negative balance"},
		{"--allow-negative-balances", overdrawn, exitPass, "total 5"},
		{"--allow-negative-balances", overdrawn[1:], exitUndecided, "--total-amount"},
		{"--total-amount 0", overdrawn, exitFailed, "sum to 5, want 0"},
		{"", slowSet, exitFailed, "use --model set-full"},
		{"--model g-set", slowSet, exitPass, "set-full workload"},
		{"--consistency-models serializable", slowSet, exitUsage, "applies only to transactions"},
		{"", []string{"broadcast|1", "read|nil|[]"}, exitFailed, "lost"},
		{"--model pn-counter", []string{"add|2", "read|nil|1 :final? true"}, exitFailed, "wrong total"},
		{"", []string{"generate|nil|1", "generate|nil|1"}, exitFailed, "duplicate id"},
		{"", []string{`echo|"a"|{:type "echo_ok" :echo "a"}`}, exitPass, "echo workload"},
		{"", []string{`send|[[:send "k" 7]]|[[:send "k" [0 7]]]`, `poll|[[:poll]]|[[:poll {"k" [[0 7]]}]]`}, exitPass, "kafka workload"},
		{"--model cas-register", []string{"write|1", "read|nil|1"}, exitPass, "of a register"},
	} {
		t.Run(c.says, func(t *testing.T) {
			code, out, errs := lightcone(t, append([]string{"check", sequentialHistory(t, c.ops...)}, strings.Fields(c.flags)...)...)
			require.Contains(t, out+errs, c.says)
			require.Equal(t, c.code, code)
		})
	}
	dir := filepath.Join(t.TempDir(), "out")
	lightcone(t, "check", sequentialHistory(t, stale...), "--out", dir)
	require.FileExists(t, filepath.Join(dir, "witness-strict-serializable.txt"))
	require.FileExists(t, filepath.Join(dir, "witness-strict-serializable.svg"))
}

func TestCheckGivesNoUnearnedPass(t *testing.T) {
	for _, c := range []struct {
		args string
		code int
		says string
	}{
		{"corrupt-read.edn", exitFailed, "no transaction wrote 666"},
		{"corrupt-read.edn --model rw-register", exitFailed, "no transaction wrote 666"},
		{"corrupt-read.edn --consistency-models serializable", exitUndecided, "--starts-empty makes"},
		{"corrupt-read.edn --allow-foreign-writes", exitPass, "the history lacks some writes"},
		{"crossed.edn --consistency-models snapshot-isolation --budget 1", exitUndecided, "did not finish"},
		{"half-seen.edn --consistency-models monotonic-atomic-view", exitFailed, "fractured-read"},
		{"only-one-model-broken.edn --consistency-models update-atomic", exitPass, "ok        update-atomic"},
		{"only-one-model-broken.edn --consistency-models ROLA", exitPass, "ok        ROLA"},
	} {
		code, out, _ := lightcone(t, strings.Fields("check testdata/transactions/"+c.args)...)
		require.Contains(t, out, c.says, c.args)
		require.Equal(t, c.code, code, c.args)
	}
}

func TestCheckGivesOneVerdictForEachModel(t *testing.T) {
	code, out, _ := lightcone(t, "check", "testdata/transactions/only-one-model-broken.edn", "--json",
		"--consistency-models", "read-committed,snapshot-isolation,serializable,PL-3")
	require.Equal(t, exitFailed, code)
	var got struct {
		Histories []struct {
			Verdicts []struct{ Name, Verdict string }
		}
	}
	require.NoError(t, json.Unmarshal([]byte(out), &got))
	require.Equal(t, "[{read-committed ok} {snapshot-isolation ok} {serializable violated}]", fmt.Sprint(got.Histories[0].Verdicts))
}

func TestCheckInfersInitialValuesWithOrWithoutTimes(t *testing.T) {
	const write, written = "0 :type :invoke :value [[:w :k 1]]", "0 :type :ok :value [[:w :k 1]]"
	const read, got = "1 :type :invoke :value [[:r :k nil]]", "1 :type :ok :value [[:r :k 7]]"
	for _, c := range []struct {
		events  []string
		initial bool
	}{
		{[]string{read, got, write, written}, true},
		{[]string{write, read, written, got}, true},
		{[]string{write, written, read, got}, false},
	} {
		for _, time := range []string{"", ":time %d"} {
			var b strings.Builder
			for i, e := range c.events {
				fmt.Fprintf(&b, "{:f :txn :process %s %s}\n", e, strings.ReplaceAll(time, "%d", fmt.Sprint(10*i)))
			}
			name := filepath.Join(t.TempDir(), "history.edn")
			require.NoError(t, os.WriteFile(name, []byte(b.String()), 0o644))
			for _, flag := range []string{"--model=rw-register", "--allow-foreign-writes"} {
				_, out, _ := lightcone(t, "check", name, flag)
				require.Equal(t, c.initial, strings.Contains(out, `started with key "k" = 7`), "%s\n%s", b.String(), out)
			}
		}
	}
}
