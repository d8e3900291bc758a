package check_test

import (
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/anishathalye/porcupine"
	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// Published histories get their published verdicts. They are the logs of Jepsen's etcd tests and of a store with
// appends, both distributed with porcupine's source.
func TestPublishedRecordings(t *testing.T) {
	pc := reflect.ValueOf(porcupine.CheckOperations).Pointer()
	file, _ := runtime.FuncForPC(pc).FileLine(pc)
	dir := filepath.Dir(file)
	tests, err := os.ReadFile(filepath.Join(dir, "porcupine_test.go"))
	if err != nil {
		t.Skip("porcupine's source is not here")
	}
	empty, judged := "", 0
	for _, m := range regexp.MustCompile(`check(Jepsen|Kv)\(t, "?([\w-]+)"?, (true|false)(, true)?\)`).FindAllStringSubmatch(string(tests), -1) {
		name, q := "jepsen/etcd_"+strings.Repeat("0", max(3-len(m[2]), 0))+m[2]+".log", check.Question{}
		if m[1] == "Kv" {
			name, q = "kv/"+m[2]+".txt", check.Question{Initial: &empty}
		}
		text, err := os.ReadFile(filepath.Join(dir, "test_data", name))
		require.NoError(t, err)
		_, j := checkText(t, string(text), q)
		require.Equal(t, m[3] == "true", j.Reports[0].Verdict == check.Holds, "%s: %v", name, j.Reports[0])
		require.NotEqual(t, check.Undecided, j.Reports[0].Verdict)
		judged++
	}
	require.Greater(t, judged, 100)
}

// Each case is a history in the format of another tool, with an edit that turns it into a violation.
func TestHistoriesOfOtherOrigins(t *testing.T) {
	for _, c := range []struct{ name, model, text, from, to string }{
		{"log by spaces and tabs", "register", "6 \t:invoke :write \t38 \t:hint 0\n6 \t:ok :write \t38 \t:hint 2\n3   :invoke :read   nil\n3   :ok     :read   38\n", "  38", "  39"},
		{"log with times", "register", "2017-01-05 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:write\t\"a b\"\n" +
			"2017-01-05 10:00:00,124{GMT}\tINFO\t[jepsen worker nemesis] jepsen.util: :nemesis\t:info\t:start\tCut {off\n" +
			"2017-01-05 10:00:00,125{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:write\t\"a b\"\n" +
			"2017-01-05 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:invoke\t:read\tnil\n2017-01-05 10:00:00,123{GMT}\tINFO\t[jepsen worker 0] jepsen.util: 0\t:ok\t:read\t\"a b\"\n",
			"ok\t:read\t\"a b\"", "ok\t:read\tnil"},
		{"operations of porcupine", "map", `[{"ClientId":0,"Input":{"Op":"Put","Key":"x","Value":"1"},"Call":10,"Output":{"Value":""},"Return":20},
			{"ClientId":1,"Input":{"Op":"Get","Key":"x","Value":""},"Call":30,"Output":{"Value":"1"},"Return":40}]`, `"Output":{"Value":"1"}`, `"Output":{"Value":""}`},
		{"a history of ours, laid out by others", "map", `{ "format": "lightcone history 1" }
			{ "id": 0, "client": 0, "op": "put", "key": "x", "value": "1", "outcome": "ok", "invoke": 10, "return": 20 }
			{ "id": 1, "client": 0, "op": "get", "key": "x", "outcome": "ok", "got": "1", "invoke": 30, "return": 40 }`, `"got": "1"`, `"got": "2"`},
		{"a process crashes", "map", `{:process 0 :type :invoke :f :write :value [7 1]} {:process 1 :type :invoke :f :read :value [7 nil]}
			{:process 0 :type :info :f :write :value [7 1] :error :timeout} {:process 1 :type :ok :f :read :value [7 nil]}
			{:process 5 :type :invoke :f :cas :value [7 [1 2]]} {:process 5 :type :ok :f :cas :value [7 [1 2]]}
			{:process 5 :type :invoke :f :read :value [7 nil]} {:process 5 :type :ok :f :read :value [7 2]}`, ":ok :f :read :value [7 2]", ":ok :f :read :value [7 1]"},
		{"lists", "map", `{:process 0 :type :invoke :f :append :value [5 1]} {:process 0 :type :ok :f :append :value [5 1]}
			{:process 0 :type :invoke :f :append :value [5 12]} {:process 0 :type :ok :f :append :value [5 12]}
			{:process 0 :type :invoke :f :read :value [5 nil]} {:process 0 :type :ok :f :read :value [5 [1 12]]}
			{:process 0 :type :invoke :f :read :value [6 nil]} {:process 0 :type :ok :f :read :value [6 []]}`, "[1 12]", "[11 2]"},
		{"a drain that loses an element", "queue", `{:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1}
			{:process 0 :type :invoke :f :drain :value nil} {:process 0 :type :ok :f :drain :value [1]}`, "[1]", "[]"},
		{"a queue that says that it is empty", "queue", `{:process 0 :type :invoke :f :dequeue :value nil} {:process 0 :type :ok :f :dequeue :value nil}
			{:process 0 :type :invoke :f :enqueue :value 1} {:process 0 :type :ok :f :enqueue :value 1}
			{:process 0 :type :invoke :f :dequeue :value nil} {:process 0 :type :fail :f :dequeue :value nil :error :timeout}`, ":timeout", ":exhausted"},
		{"table below comments", "register", "# Exported: 2026-01-05\n; by hand\nclient, op, value, result\n1, write, a,\n \t \n2, read,, a\n", " a\n", " b\n"},
		{"table of an old Mac", "register", "client,op,value,result\r1,write,a,\r2,read,,a\r", "read,,a", "read,,b"},
		{"table with times before the first", "register", "client,op,value,result,start,end\n1,write,a,,-12.5,-3\n2,read,,a,-2,4\n", "read,,a", "read,,b"},
		{"table with slashes in dates", "register", "client,op,value,result,start,end\n1,write,a,,2026/01/05 10:00:00,2026/01/05 10:00:01\n2,read,,a,2026/01/05 10:00:02.5,2026/01/05 10:00:03\n", "read,,a", "read,,b"},
	} {
		t.Run(c.name, func(t *testing.T) {
			_, j := checkText(t, c.text, check.Question{})
			require.Equal(t, c.model, j.Model)
			require.Equal(t, check.Holds, j.Reports[0].Verdict, "%v", j.Reports[0])
			require.Equal(t, 1, strings.Count(c.text, c.from))
			_, j = checkText(t, strings.Replace(c.text, c.from, c.to, 1), check.Question{})
			require.Equal(t, check.Violated, j.Reports[0].Verdict)
		})
	}
	_, err := check.ReadRecording(strings.NewReader("{:process 0 :type :invoke :f :txn :value [[:append 5 1] [:r 5 nil]]}"))
	require.ErrorContains(t, err, "line 1: this is a history of transactions")
}
