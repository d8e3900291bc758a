package jepsen_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/mutants"
	"lightcone/sim"
	"lightcone/sim/check"
	"lightcone/sim/check/jepsen"
)

const (
	sampleEDN = `{:index 0 :time 5 :process 3 :type :invoke :f :txn :value [[:r :x nil]]}
{:index 1 :time 6 :process :nemesis :type :info :f :start}
#jepsen.history.Op{:index 2 :time 7 :process 3 :type :ok :f :txn :value [[:r :x #{1.0 2.5}]]}
{:index 3 :time 7 :process 4 :type :invoke :f :read :value {0 "a\n", :b 18446744073709551617N} :final? true}
{:index 4 :time 9 :process 4 :type :info :f :read :error :timeout}`
	sampleJSON = `[{"index":0,"time":5,"process":3,"type":"invoke","value":[["r","x",null]]},
{"index":1,"time":6,"process":"nemesis","type":"info","f":"start"},
{"index":2,"time":7,"process":3,"type":"ok","value":[["r","x",[1.0,2.5]]]},
{"index":3,"time":7,"process":4,"type":"invoke","f":"read","value":{"0":"a\n","b":18446744073709551617},"final?":true},
{"index":4,"time":9,"process":4,"type":"info","f":"read","error":"timeout"}]`
)

func TestReadAndWrite(t *testing.T) {
	want := jepsen.History{
		{Process: 3, F: "txn", Value: []any{[]any{"r", "x", nil}}, Result: []any{[]any{"r", "x", []any{int64(1), 2.5}}}, Outcome: check.OK, Invoke: 5, Return: 7},
		{Index: 3, Process: 4, F: "read", Value: map[string]any{"0": "a\n", "b": "18446744073709551617"}, Error: "timeout", Final: true, Invoke: 8, Return: sim.Never},
	}
	var written strings.Builder
	require.NoError(t, jepsen.WriteEDN(&written, want))
	require.Contains(t, written.String(), `:type :invoke, :f :txn, :value [[:r "x" nil]]}`)
	for _, text := range []string{sampleEDN, "\uFEFF[" + sampleEDN + "]", sampleJSON, `{"history":` + sampleJSON + "}", written.String()} {
		r, err := jepsen.Read(strings.NewReader(text))
		require.NoError(t, err)
		require.Equal(t, want, r.History)
	}
}

func TestReadRejects(t *testing.T) {
	const invoke = "{:process 0 :type :invoke :f :read}\n"
	for text, says := range map[string]string{
		"":                     "no client operation",
		"7":                    "line 1: 7, want a map",
		invoke + invoke:        "line 2: process 0 invokes an operation while the one on line 1",
		invoke + "{:f :read}":  "line 2: the type is null",
		invoke + "{:process 0": "line 2: the text ends",
		invoke + "{:process 0 :type :ok :f :add}": `line 2: process 0 completes "add"`,
		invoke + "{:process 1 :type :ok :f :txn}": "line 2: a completion has no invocation",
		strings.TrimSuffix(sampleJSON, "]"):       "line 5: the text ends",
	} {
		_, err := jepsen.Read(strings.NewReader(text))
		require.ErrorContains(t, err, says)
	}
}

// Package check reads the histories of objects, and this package those of workloads. Both must compare values alike.
func TestReadersAgreeOnWhichValuesAreEqual(t *testing.T) {
	values := []string{`:x`, `"x"`, `#uuid "x"`, `9`, `9.0`, `9.00`, `"9"`, `:9`, `1.5`, `15e-1`, `"r"`}
	history := func(f, g, written, read string) *strings.Reader {
		return strings.NewReader(fmt.Sprintf(`{:process :a :type :invoke :f %s :value %s} {:process :a :type :ok :f %[1]s :value %[2]s}
			{:process 1 :type :invoke :f %[3]s :value nil} {:process 1 :type :ok :f %[3]s :value %s}`, f, written, g, read))
	}
	for _, a := range values {
		for _, b := range values {
			register, err := check.ReadRecording(history(":write", ":read", a, b))
			require.NoError(t, err)
			j, err := register.Judge(check.Question{})
			require.NoError(t, err)
			r, err := jepsen.Read(history(":write", ":read", "[:r "+a+"]", "[:r "+b+"]"))
			require.NoError(t, err)
			equal := jepsen.Text(r.History[0].Value) == jepsen.Text(r.History[1].Result)
			require.Equal(t, j.Reports[0].Verdict == check.Holds, equal, "%s and %s", a, b)
		}
	}
	_, err := jepsen.Read(history(":echo", ":echo", `x`, `"x"`))
	require.ErrorContains(t, err, `line 2: "x" cannot be told apart from x on line 1`)
}

// Whatever Read accepts can be written and read again, with the same operations in the same real-time order.
func FuzzRead(f *testing.F) {
	mutants.Add(f, sampleEDN)
	mutants.Add(f, sampleJSON)
	f.Fuzz(func(t *testing.T, text string) {
		r, err := jepsen.Read(strings.NewReader(text))
		if err != nil || strings.Count(text, "[")+strings.Count(text, "{") > 60 { // JSON may be nested deeper than EDN
			return
		}
		var b bytes.Buffer
		require.NoError(t, jepsen.WriteEDN(&b, r.History))
		again, err := jepsen.Read(&b)
		require.NoError(t, err)
		require.Len(t, again.History, len(r.History))
		for i, op := range r.History {
			require.Equal(t, op.Outcome, again.History[i].Outcome)
			for j, later := range r.History {
				require.True(t, op.Return >= later.Invoke || again.History[i].Return < again.History[j].Invoke)
			}
		}
	})
}
