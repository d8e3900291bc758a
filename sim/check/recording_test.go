package check_test

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// checkText parses a history and checks it against the matching model.
func checkText(t *testing.T, text string, q check.Question) (*check.Recording, check.Judgement) {
	t.Helper()
	r, err := check.ReadRecording(strings.NewReader(text))
	require.NoError(t, err)
	j, err := r.Judge(q)
	require.NoError(t, err)
	return r, j
}

func TestHistoriesThatPeopleBring(t *testing.T) {
	zero := "0"
	for _, c := range []struct {
		file, model string
		initial     *string
		want        check.Verdict
		says        string
	}{
		{"no-time", "register", nil, check.Holds, ""},
		{"time-steps-back", "register", nil, check.Holds, ""},
		{"one-after-the-other-at-one-time", "register", nil, check.Violated, "had already written \"1\""},
		{"starts-at-zero", "register", nil, check.Violated, "which nobody wrote"},
		{"starts-at-zero", "register", &zero, check.Holds, ""},
		{"nemesis-and-tags", "register", nil, check.Holds, ""},
		{"lock", "lock", nil, check.Violated, "c1 acquired the lock"},
		{"queue", "queue", nil, check.Violated, "c1 dequeued 2"},
	} {
		t.Run(c.file, func(t *testing.T) {
			text, err := os.ReadFile("testdata/histories/" + c.file + ".edn")
			require.NoError(t, err)
			_, j := checkText(t, string(text), check.Question{Initial: c.initial})
			require.Equal(t, c.model, j.Model)
			require.Equal(t, c.want, j.Reports[0].Verdict)
			require.Contains(t, j.Reports[0].Detail, c.says)
			if c.file == "starts-at-zero" && c.initial == nil {
				require.Equal(t, &zero, j.Initial)
			} else {
				require.Nil(t, j.Initial)
			}
		})
	}
}

// A history gets the same verdict after a round trip through each file format.
func TestFormsAreJudgedAlike(t *testing.T) {
	verdicts := map[check.Verdict]int{}
	for seed := range uint64(300) {
		h := anything(seed, seed%2 == 0)[:8+seed%5]
		want := check.Linearizable(h, check.Options{}).Verdict
		verdicts[want]++
		for name, write := range map[string]func(*bytes.Buffer) error{
			"jsonl": func(b *bytes.Buffer) error { return check.WriteJSONL(b, h) },
			"edn":   func(b *bytes.Buffer) error { return check.WriteEDN(b, h) },
			"csv":   func(b *bytes.Buffer) error { return check.WriteCSV(b, h) },
		} {
			var b bytes.Buffer
			require.NoError(t, write(&b))
			r, err := check.ReadRecording(&b)
			require.NoError(t, err, name)
			require.Equal(t, name, r.Format)
			require.Equal(t, len(h), r.Operations)
			j, err := r.Judge(check.Question{Model: "map"})
			require.NoError(t, err)
			if observed(h) {
				require.Equal(t, want, j.Reports[0].Verdict, "%s, seed %d: %v", name, seed, j.Reports[0])
			}
		}
	}
	require.Greater(t, verdicts[check.Holds], 20)
	require.Greater(t, verdicts[check.Violated], 20)
}

// stale holds the same history, a read that misses a write, in each format that users might write.
var stale = map[string]string{
	"edn": `{:process 0 :type :invoke :f :write :value 1} {:process 0 :type :ok :f :write :value 1}
{:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value nil}`,
	"json lines": `{"process":0,"type":"invoke","f":"write","value":1,"time":-1}
{"process":0,"type":"ok","f":"write","value":1,"time":-1}
{"process":"nemesis","type":"info","f":"start","value":null,"time":-1}
{"process":1,"type":"invoke","f":"read","value":null,"time":-1}
{"process":1,"type":"ok","f":"read","value":null,"time":-1}`,
	"json with colons": `[{":process":0,":type":":invoke",":f":":write",":value":1},{":process":0,":type":":ok",":f":":write",":value":1},
{":process":1,":type":":invoke",":f":":read",":value":null},{":process":1,":type":":ok",":f":":read",":value":null}]`,
	"json document": `{"name":"test","history":[{"client":"a","op":"write","value":1,"start":0.5,"end":0.6},{"client":"b","op":"read","result":null,"start":0.7,"end":0.8}]}`,
	"log": "INFO  jepsen.core - started\nINFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:ok\t:write\t1\n" +
		"INFO  jepsen.util - :nemesis\t:info\t:start\t\"cut off\"\nINFO  jepsen.util - 1\t:invoke\t:read\tnil\nINFO  jepsen.util - 1\t:ok\t:read\tnil\n",
	"table":                "client,operation,key,value,result,invoke,return,outcome\n0,write,x,1,,1,2,ok\n1,read,x,,,3,4,ok\n",
	"table of others":      "sep=;\nMy test;;;;\n\nEnd (ms);Start (ms);Function;Value;Result;Status;Thread\n2,5;1,5;PUT;1;;Success;alice\n4,5;3,5;Get;;nil;Success;bob\n;;;;;;\n",
	"table by tabs":        "process\ttype\tf\tvalue\n0\tinvoke\twrite\t1\n0\tok\twrite\t1\n1\tinvoke\tread\t\n1\tok\tread\t\n",
	"table without time":   "client,op,value,result\n0,write,1,\n1,read,,\n",
	"table with dates":     "client,op,value,result,start time,end time\n0,write,1,,2026-01-05 10:00:00,2026-01-05 10:00:01\n1,read,,,2026-01-05 10:00:02,2026-01-05 10:00:03\n",
	"type without outcome": "Client,Type,Value,Result,Start,End\n0,write,1,,1,2\n1,read,,,3,4\n",
	"type of operation":    "client,type,value,result,start,end,outcome\n0,write,1,,1,2,ok\n1,read,,,3,4,ok\n",
}

func TestFormsOfOneHistory(t *testing.T) {
	for name, text := range stale {
		for coding, code := range map[string]func(string) string{
			"plain": func(s string) string { return s },
			"mark":  func(s string) string { return "\uFEFF" + s },
			"crlf":  func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		} {
			t.Run(name+", "+coding, func(t *testing.T) {
				r, j := checkText(t, code(text), check.Question{})
				require.Equal(t, 2, r.Operations)
				require.Equal(t, check.Violated, j.Reports[0].Verdict)
				require.Len(t, j.Reports[0].Witness.Ops, 2)
				_, j = checkText(t, strings.NewReplacer("null", "1", ":ok\t:read\tnil", ":ok\t:read\t1", "read\t\n", "read\t1\n", "read,x,,,", "read,x,,1,", "nil;", "1;", "read,,\n", "read,,1\n", ":read :value nil", ":read :value 1", "read,,,", "read,,1,").Replace(text), check.Question{})
				require.Equal(t, check.Holds, j.Reports[0].Verdict, "with the value that was written")
			})
		}
	}
}

// A parse error gives the line, the text found and the text expected.
func TestRecordingsThatAreRefused(t *testing.T) {
	for _, c := range []struct{ text, want string }{
		{"", "line 1: the input is empty, want a history"},
		{"hello\nworld\n", `line 1: "hello" is not the start of a history, want`},
		{"{:process 0 :type :invoke :f :steal}", `line 1: the operation is ":steal", want one of read`},
		{"{:process 0 :type :invoke :f :read}\n{:process 1 :type :ok :f :read}", "line 2: process 1 completes an operation that it did not invoke"},
		{"{:process 0 :type :invoke :f :read}\n\n{:process 0 :type :invoke :f :read}", "line 3: process 0 invokes an operation while the one on line 1 is still in flight"},
		{"client,op,start,end\n1,read,5,2", "line 2: it returned at 2ns and was invoked at 5ns"},
		{"client,op,start,end\n1,read,soon,2", `line 2: the time is "soon", want a number`},
		{"client,op,start,end\n1,read,1.23457E+11,1.23457E+11", `line 2: the time is "1.23457E+11", which a spreadsheet has rounded`},
		{`{"format":"lightcone history 2"}`, `want {"format":"lightcone history 1"}`},
		{`{"process":0,"type":"invoke","f":"read"}` + "\n{\"process\":0,", "line 2: "},
		{`[{"process":0,"type":"invoke","f":"read"}`, "the text ends"},
	} {
		_, err := check.ReadRecording(strings.NewReader(c.text))
		require.ErrorContains(t, err, c.want, "%q", c.text)
	}
	r, err := check.ReadRecording(strings.NewReader("client,op,value\n1,write,1\n1,enqueue,1\n"))
	require.NoError(t, err)
	_, err = r.Judge(check.Question{})
	require.ErrorContains(t, err, "no model supports all of the operations write, enqueue")
	_, err = r.Judge(check.Question{Model: "stack"})
	require.ErrorContains(t, err, `the model is "stack", want one of register, map`)
}

// The parser accepts all EDN syntax, including in fields that it ignores.
func TestSyntaxOfEDN(t *testing.T) {
	_, j := checkText(t, `#_ignored [#_#inst "2026-01-05" #_{:a 1}] [
; a comment
{:process 0, :type :invoke, :f :write, :value 1/2, :a \(, :b \newline, :c \", :d ##-Inf, :e #{1 2}, :f2 1.5M, {:k [1 2]} 1, [1 2] 2, [2 1] 3, :g (a b), #_ #_ 1 2}
^{:note "x"} {:process 0, :type :ok, :f :write, :value 1/2, :s "\u00e9\b"}
#jepsen.history.Op{:process 1, :type :invoke, :f :read, :value nil #_"last"}
#:history{:process :nemesis}
{:process 1, :type :ok, :f :read, :value 1/2}
#_{:process 1}]`, check.Question{})
	require.Equal(t, check.Holds, j.Reports[0].Verdict)
}

func TestModelsByKey(t *testing.T) {
	var b strings.Builder
	for k := range 3 {
		fmt.Fprintf(&b, "{:process %d :type :invoke :f :add :value [%d 1]} {:process %d :type :ok :f :add :value [%d 1]}\n", k, k, k, k)
		fmt.Fprintf(&b, "{:process %d :type :invoke :f :read :value [%d nil]} {:process %d :type :ok :f :read :value [%d #{1}]}\n", k, k, k, k)
	}
	_, j := checkText(t, b.String(), check.Question{})
	require.Equal(t, "set", j.Model)
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "%v", j.Reports[0])
	_, j = checkText(t, strings.Replace(b.String(), "[2 #{1}]", "[2 #{}]", 1), check.Question{})
	require.Equal(t, check.Violated, j.Reports[0].Verdict)
	require.Contains(t, j.Reports[0].Detail, "key 2: ")
}

// For every model, a request sent at the instant of the same client's response comes after that response. Such ties are
// common, because times are often whole milliseconds.
func TestAClientAsksOneAfterTheOther(t *testing.T) {
	for model, text := range map[string]string{
		"register": "client,op,value,result,start,end\n1,write,a,,1,2\n1,write,b,,2,3\n2,read,,a,4,5\n",
		"queue":    "client,op,value,result,start,end\n1,enqueue,a,,1,2\n1,enqueue,b,,2,3\n2,dequeue,,b,4,5\n",
		"counter":  "client,op,value,result,start,end\n1,add,1,,1,2\n1,read,,0,2,3\n",
	} {
		_, j := checkText(t, text, check.Question{Model: model})
		require.Equal(t, check.Violated, j.Reports[0].Verdict, model)
		require.Regexp(t, `\b[2-5]ns\.\.`, strings.Join(j.Reports[0].Witness.Story, "\n"), "at the times of the table")
	}
}

// A check that has nothing to examine says so, as it does for a simulated run.
func TestNothingToJudge(t *testing.T) {
	for _, c := range []struct{ text, check, says string }{
		{"client,op,value\n1,write,1\n1,read,1\n", "effects-once", "nothing to check: the history has no appends"},
		{"client,op,value\n1,append,1\n1,read,1\n", "effects-once", ""},
		{"client,op,value,outcome\n1,append,1,failed\n1,read,,ok\n", "effects-once", "nothing to check: the history has no appends"},
		{"client,op,value\n1,write,1\n1,read,1\n", "linearizable", ""},
	} {
		_, j := checkText(t, c.text, check.Question{Checks: []string{c.check}})
		if c.says == "" {
			require.Equal(t, check.Holds, j.Reports[0].Verdict, "%v", j.Reports[0])
			continue
		}
		require.Equal(t, check.Undecided, j.Reports[0].Verdict)
		require.Equal(t, c.says, j.Reports[0].Detail)
	}
}

// observed reports whether any response in a history depends on the state.
func observed(h check.History) bool {
	return slices.ContainsFunc(h, func(o check.Operation) bool {
		return o.Outcome == check.OK && o.Op.Kind != check.Put && o.Op.Kind != check.Append
	})
}
