package check_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/sim/check"
)

// events writes sequential operations as EDN. Each is a function, its argument and its result, separated by "|".
func events(ops ...string) string {
	var b strings.Builder
	for _, op := range ops {
		f := strings.Split(op, "|")
		fmt.Fprintf(&b, "{:process 0 :type :invoke :f :%s :value %s}\n{:process 0 :type :ok :f :%[1]s :value %[3]s}\n", f[0], f[1], f[len(f)-1])
	}
	return b.String()
}

func verdictOf(t *testing.T, text string) check.Verdict {
	t.Helper()
	_, j := checkText(t, text, check.Question{})
	return j.Reports[0].Verdict
}

func refusal(text string) error {
	r, err := check.ReadRecording(strings.NewReader(text))
	if err == nil {
		_, err = r.Judge(check.Question{})
	}
	return err
}

func historyFile(t *testing.T, name string) string {
	data, err := os.ReadFile("testdata/histories/" + name + ".edn")
	require.NoError(t, err)
	return string(data)
}

// requireEverywhere requires the same verdict for a history, for the result of ReadEDN, and for each conversion that
// succeeds.
func requireEverywhere(t *testing.T, want check.Verdict, text string) {
	t.Helper()
	r, j := checkText(t, text, check.Question{})
	require.Equal(t, want, j.Reports[0].Verdict, "%s%v", text, j.Reports[0])
	if r.Format == "edn" {
		h, err := check.ReadEDN(strings.NewReader(text))
		require.NoError(t, err)
		require.Equal(t, want, check.Linearizable(h, check.Options{}).Verdict, "ReadEDN: %s", text)
	}
	for _, format := range []string{"edn", "jsonl", "csv"} {
		var b bytes.Buffer
		if err := r.Convert(&b, format); err != nil && format != "edn" {
			require.ErrorContains(t, err, "convert it to .edn")
			require.Equal(t, check.Violated, want, "only different values can merge: %s", text)
			continue
		}
		require.Equal(t, want, verdictOf(t, b.String()), "%s as %s", text, &b)
	}
}

func TestValuesKeepTheirTypes(t *testing.T) {
	for _, pair := range [][2]string{
		{`9`, `"9"`}, {`9`, `:9`}, {`:9`, `":9"`}, {`9`, `9.0`}, {`9.0`, `9.0M`}, {`nil`, `"nil"`}, {`true`, `"true"`}, {`a`, `"a"`},
		{`"a"`, `" a"`}, {`"a"`, `"a "`}, {`"a\r\nb"`, `"a\nb"`}, {`"\\n"`, `"\n"`}, {`"\ud83d\ude00"`, `"\ud83d\ude01"`}, {`"\ud800"`, `"\ud801"`},
		{`18446744073709551616`, `18446744073709551617`}, {`0.1`, `0.10000000000000001`}, {`#uuid "a"`, `"a"`}, {`"9"`, `"9.0"`},
		{`[1 2 3]`, `[1 2 "3"]`}, {`{:a 1}`, `{:a 1.0}`}, {`{:a 1}`, `{"a" 1}`}, {`[1]`, `#{1}`},
	} {
		for i, a := range pair {
			for read, want := range map[string]check.Verdict{a: check.Holds, pair[1-i]: check.Violated} {
				requireEverywhere(t, want, events("write|"+a, "read|nil|"+read))
				requireEverywhere(t, want, events("append|"+a, "read|nil|["+read+"]"))
				require.Equal(t, want, verdictOf(t, events("add|"+a, "read|nil|#{"+read+"}")), "%s, %s", a, read)
				if pair[0] != "nil" {
					requireEverywhere(t, want, events("write|["+a+" 1]", "read|["+read+" nil]|["+read+" 1]"))
					require.Equal(t, want, verdictOf(t, events("enqueue|"+a, "dequeue|nil|"+read)), "%s, %s", a, read)
				}
			}
		}
	}
	for _, same := range [][2]string{{`9`, `9N`}, {`1.5`, `1.50`}, {`100.0`, `1e2`}, {`0.015`, `15E-3`}, {`18446744073709551616N`, `18446744073709551616`},
		{`"😀"`, `"\ud83d\ude00"`}, {`#{1 2}`, `#{2 1}`}, {`[1 2 3]`, `(1 2 3)`}} {
		requireEverywhere(t, check.Holds, events("write|"+same[0], "read|nil|"+same[1]))
	}
}

func TestValuesOfJSONKeepTheirTypes(t *testing.T) {
	const text = `{"client":0,"op":"write","value":%s} {"client":0,"op":"read","value":%s}`
	for _, pair := range [][2]string{{`9`, `"9"`}, {`9`, `9.0`}, {`null`, `"nil"`}, {`false`, `"false"`}, {`{"a":1}`, `{":a":1}`}, {`{"a 1, :b":2}`, `{"a":1,"b":2}`},
		{`18446744073709551616`, `18446744073709551617`}, {`"a\/b"`, `"a\\/b"`}} {
		requireEverywhere(t, check.Holds, fmt.Sprintf(text, pair[0], pair[0]))
		requireEverywhere(t, check.Violated, fmt.Sprintf(text, pair[0], pair[1]))
	}
	require.ErrorContains(t, refusal(fmt.Sprintf(text, `"\ud800"`, `"\ud801"`)), "not valid Unicode")
	require.ErrorContains(t, refusal(fmt.Sprintf(text, "\"\xe8\"", "\"\xe9\"")), "not valid Unicode")
}

func TestCounterexampleShowsTypes(t *testing.T) {
	r, j := checkText(t, historyFile(t, "string-for-number"), check.Question{})
	require.Equal(t, check.Violated, j.Reports[0].Verdict)
	require.Contains(t, j.Reports[0].Detail, `read register = "9"`)
	var b bytes.Buffer
	require.NoError(t, r.Convert(&b, "edn"))
	require.Contains(t, b.String(), `:f :write, :value ["" 9]`)
	require.Contains(t, b.String(), `:f :read, :value ["" "9"]`)
}

func TestSuggestedInitialValueKeepsItsType(t *testing.T) {
	for _, text := range []string{
		events(`read|nil|"9"`, "write|9"), events(`read|nil|9`, `write|"9"`),
		events(`dequeue|nil|"9"`, "dequeue|nil|9"), events(`dequeue|nil|9.0`, `dequeue|nil|"a b"`),
	} {
		_, j := checkText(t, text, check.Question{})
		require.NotNil(t, j.Initial, text)
		_, j = checkText(t, text, check.Question{Initial: j.Initial})
		require.Equal(t, check.Holds, j.Reports[0].Verdict, text)
	}
}

func TestNothingObservedIsUndecided(t *testing.T) {
	_, j := checkText(t, historyFile(t, "only-adds"), check.Question{})
	require.Equal(t, "counter", j.Model)
	require.Equal(t, check.Undecided, j.Reports[0].Verdict)
	const lost = "{:process 1 :type :invoke :f :read :value nil} {:process 1 :type :info :f :read :value nil}"
	for _, text := range []string{events("add|1", "add|2"), events("enqueue|1"), events("increment|1") + lost, events("add|1", "remove|1")} {
		require.Equal(t, check.Undecided, verdictOf(t, text), text)
	}
	for _, c := range check.All() {
		for _, text := range []string{events("write|1") + lost, events(`append|"a"`), events("write|1", "delete|nil", "delete|nil"), "[]"} {
			_, j := checkText(t, text, check.Question{Checks: []string{c.Name}})
			require.Equal(t, check.Undecided, j.Reports[0].Verdict, "%s: %s", c.Name, text)
		}
	}
}

func TestUnwrittenKeys(t *testing.T) {
	requireEverywhere(t, check.Holds, historyFile(t, "empty-string-get"))
	requireEverywhere(t, check.Holds, events(`get|nil|""`, `append|"a"`, `put|""`, `get|nil|""`))
	requireEverywhere(t, check.Violated, events(`append|"a"`, `get|nil|""`))
	requireEverywhere(t, check.Holds, events("read|nil", "cas|[nil 1]", "read|nil|1"))
	require.Equal(t, check.Holds, verdictOf(t, events("delete|nil", "write|1", "delete|nil", "read|nil")))
	require.Equal(t, check.Violated, verdictOf(t, events("delete|nil", "write|1", "delete|nil", "read|nil|1")))
}

func TestMisfitsAreRefused(t *testing.T) {
	write := events("write|1")
	for text, want := range map[string]string{
		historyFile(t, "txn-as-read"):                                                           "line 1: this is a history of transactions",
		historyFile(t, "txn-without-f"):                                                         "line 1: this is a history of transactions",
		events("read|nil|[[:r 0 1]]"):                                                           "line 2: this is a history of transactions",
		events("write|[5 [[:w 0 1]]]"):                                                          "history of transactions",
		`{"process":0,"type":"invoke","value":[["r",1,null]]}`:                                  "history of transactions",
		write + events("read|nil|[1]"):                                                          "line 4: the values do not fit a register",
		write + events("read|[1 nil]|[1 1]"):                                                    "names a key",
		events("write|[1 5]", "read|[1 nil]|[2 5]"):                                             "the read of key 1 returned a value of key 2",
		events("enqueue|1", "dequeue|nil|[1]"):                                                  "do not fit a queue",
		events("enqueue|nil", "dequeue|nil"):                                                    "nil is enqueued",
		events("add|1", `read|nil|"1"`):                                                         `is "1", want an integer`,
		events("add|1", `read|nil|"[1]"`):                                                       "want its elements",
		events("append|1", `read|nil|"1"`):                                                      "do not fit an append-only string",
		events("append|1", "append|2", "read|nil|#{2 1}"):                                       "do not fit an append-only list",
		write + "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :read}":           "the read succeeded but has no value",
		write + "{:process 0 :type :invoke :f :write} {:process 0 :type :ok :f :write}":         "the write has no value",
		write + "{:type :invoke :f :write :value 2}":                                            "has no process",
		write + "{:process 0 :type :invoke :f :write :key 1 :value 2}":                          "has no key",
		write + "{:process 0 :type :invoke :f :read} {:process 0 :type :ok :f :write :value 2}": "completes a write, but invoked a read",
		"{:process 0 :f :read :value nil} {:process 0 :f :read :value 1}":                       "no entry has a type",
		`{"client":0,"op":"put","value":1} {"client":0,"op":"get"}`:                             "the read succeeded but has no value",
	} {
		require.ErrorContains(t, refusal(text), want, text)
	}
}

func TestANamedModelRefusesValuesThatDoNotFit(t *testing.T) {
	for model, text := range map[string]string{
		"register": events("write|1", "read|nil|[1]"),
		"map":      events("write|[0 [1]]", "read|[0 nil]|[0 1]"),
		"queue":    events("enqueue|1", "dequeue|nil|[1]"),
		"counter":  events("add|1", "read|nil|[1]"),
		"set":      events("add|1", "read|nil|1"),
	} {
		r, err := check.ReadRecording(strings.NewReader(text))
		require.NoError(t, err)
		_, err = r.Judge(check.Question{Model: model})
		require.ErrorContains(t, err, "history line", model)
	}
	_, j := checkText(t, events("read|nil|[1]", "write|1"), check.Question{Model: "register", Initial: new("[1]")})
	require.Equal(t, check.Holds, j.Reports[0].Verdict, "the initial value counts as written")
}

// A delete that does not say what it found is checked as a write of a marker, which no value may equal.
func TestNoValueIsTakenForAnAbsentKey(t *testing.T) {
	for _, value := range []string{`"(absent)"`, `"(absent)'"`, `"other"`} {
		require.Equal(t, check.Violated, verdictOf(t, events("delete|nil", "write|"+value, "read|nil")), value)
		require.Equal(t, check.Violated, verdictOf(t, events("write|"+value, "delete|nil", "read|nil|"+value)), value)
		require.Equal(t, check.Violated, verdictOf(t, events(`write|"(absent)"`, `write|"a"`, "delete|nil", "read|nil|"+value)), value)
		require.Equal(t, check.Holds, verdictOf(t, events("delete|nil", "write|"+value, "read|nil|"+value, "delete|nil", "read|nil")), value)
	}
}

func TestAnUnpairedCompletionNamesTheProcessField(t *testing.T) {
	err := refusal(`{"process":0,"type":"invoke","f":"read"}` + "\n" + `{"process":1,"type":"ok","f":"read","value":1}`)
	require.ErrorContains(t, err, "its process field is missing or differs")
}

// ReadEDN accepts the same input as ReadRecording, and orders operations in the same way.
func TestReadEDNAgreesWithReadRecording(t *testing.T) {
	for _, name := range []string{"no-time", "time-steps-back", "one-after-the-other-at-one-time", "starts-at-zero", "nemesis-and-tags"} {
		text := historyFile(t, name)
		requireEverywhere(t, verdictOf(t, text), text)
	}
}
