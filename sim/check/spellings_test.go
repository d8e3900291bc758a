package check_test

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/tier"
	"lightcone/sim/check"
)

// tableOf writes a row for each operation, in spellings that it draws.
func tableOf(r *rand.Rand, h smallHistory) string {
	nothing := pick(r, "", "nil", "null", "None")
	truth := pick(r, [2]string{"false", "true"}, [2]string{"0", "1"}, [2]string{"no", "yes"}, [2]string{"F", "T"}, [2]string{"FALSE", "TRUE"})
	outcomes := pick(r, []string{"ok", "failed", "unknown"}, []string{"200", "400", "503"}, []string{"201", "409", "499"}, []string{"success", "rejected", "timeout"})
	hasStatus := r.IntN(3) > 0
	hasReplies := r.IntN(2) == 0 // otherwise they are results
	// If reads had another way to say that nothing is there, the written word would be a string.
	writesNothing := slices.ContainsFunc(h.acts, func(a act) bool { return (a.does == "write" || a.does == "cas") && a.arg == "" })
	hasFound := hasReplies && !writesNothing && r.IntN(2) == 0
	noEnd := pick(r, "", "inf", "-1", "Infinity")
	if !hasStatus {
		outcomes = []string{pick(r, "", "ok"), "fail", pick(r, "timeout", "error")}
	}
	rows := [][]string{{"client", "op", "key", "value", "expected", "result", "found", "swapped", "status", "start", "end"}}
	for _, a := range h.acts {
		var value, expect, result, found, swapped string
		status := outcomes[slices.Index([]check.Outcome{check.OK, check.Failed, check.Unknown}, a.outcome)]
		reply := truth[0]
		if a.yes {
			reply = truth[1]
		}
		value = a.arg
		if a.does == "write" || a.does == "cas" {
			value = cmp.Or(a.arg, nothing)
		}
		if a.does == "cas" {
			expect = cmp.Or(a.expect, nothing)
		}
		switch {
		case a.outcome != check.OK:
		case a.does == "read" && a.got == "" && status == "200" && !writesNothing:
			status = "404"
		case a.does == "read" && hasFound && h.model != "counter":
			result = a.got
			found = truth[min(len(a.got), 1)]
		case a.does == "read" || a.does == "dequeue":
			result = cmp.Or(a.got, nothing)
		case a.tells && hasReplies && a.does == "cas":
			swapped = reply
		case a.tells && hasReplies && (a.does == "delete" || a.does == "contains"):
			found = reply
		case a.tells:
			result = reply
		}
		if !hasStatus && (a.outcome != check.OK || a.does == "write") {
			result = status
		}
		end := strconv.Itoa(a.end)
		if a.outcome == check.Unknown && r.IntN(2) == 0 {
			end = noEnd
		}
		rows = append(rows, []string{strconv.Itoa(a.client), a.does, a.key, value, expect, result, found, swapped, status, strconv.Itoa(a.start), end})
	}
	comma := pick(r, ",", ";", "\t")
	var b strings.Builder
	for _, row := range rows {
		var cells []string
		for i, cell := range row {
			name := rows[0][i]
			if !(name == "status" && !hasStatus || name == "key" && h.model != "map" || (name == "found" || name == "swapped") && !hasReplies) {
				cells = append(cells, cell)
			}
		}
		b.WriteString(strings.Join(cells, comma) + "\n")
	}
	return pick(r, b.String(), "```csv\n"+b.String()+"```\n")
}

// entriesOf writes EDN or JSON, with an entry for each event, as Jepsen does, or for each operation.
func entriesOf(r *rand.Rand, h smallHistory) string {
	isEDN := r.IntN(2) == 0
	isEvents := r.IntN(2) == 0
	isQuoted := h.model == "map" || h.model != "counter" && r.IntN(2) == 0 // appends of numbers would make lists
	word := strconv.Quote
	if isEDN {
		word = func(w string) string { return ":" + w }
	}
	literal := func(v string) string {
		switch {
		case v == "" && isEDN:
			return "nil"
		case v == "":
			return "null"
		case isQuoted:
			return strconv.Quote(v)
		}
		return v
	}
	type entry struct {
		at   int
		text string
	}
	var entries []entry
	add := func(a act, at int, fields ...string) {
		fields = append([]string{"process", strconv.Itoa(a.client), "f", word(a.does)}, fields...)
		if a.key != "" {
			fields = append(fields, "key", strconv.Quote(a.key))
		}
		var pairs []string
		for pair := range slices.Chunk(fields, 2) {
			pairs = append(pairs, word(pair[0])+map[bool]string{true: " ", false: ": "}[isEDN]+pair[1])
		}
		entries = append(entries, entry{at, "{" + strings.Join(pairs, ", ") + "}\n"})
	}
	for _, a := range h.acts {
		value := literal(a.arg)
		if a.does == "cas" {
			value = "[" + literal(a.expect) + ", " + value + "]"
		}
		outcome := word(map[check.Outcome]string{check.OK: "ok", check.Failed: "fail", check.Unknown: "info"}[a.outcome])
		response := []string{"value", value}
		switch {
		case a.outcome != check.OK:
		case a.does == "read" || a.does == "dequeue":
			response[1] = literal(a.got)
		case a.tells:
			response = append(response, "result", pick(r, strconv.FormatBool(a.yes), map[bool]string{true: "1", false: "0"}[a.yes]))
		}
		if !isEvents {
			add(a, a.start, append(response, "outcome", outcome, "start", strconv.Itoa(a.start), "end", strconv.Itoa(a.end))...)
			continue
		}
		add(a, a.start, "type", word("invoke"), "value", value)
		if a.outcome != check.Unknown || r.IntN(2) == 0 {
			add(a, a.end, append(response, "type", outcome)...)
		}
	}
	slices.SortFunc(entries, func(a, b entry) int { return a.at - b.at })
	var b strings.Builder
	for _, e := range entries {
		b.WriteString(e.text)
	}
	return b.String()
}

// mayBeUndecided reports whether the manual allows no verdict: nothing was observed, or the results of deletes cannot be used.
func (h smallHistory) mayBeUndecided() bool {
	has := func(is func(act) bool) bool { return slices.ContainsFunc(h.acts, is) }
	observes := has(func(a act) bool {
		return a.outcome == check.OK && (a.does == "read" || a.does == "dequeue" || a.tells && (a.does != "acquire" || a.yes))
	})
	usesMissing := has(func(a act) bool {
		return (a.does == "write" || a.does == "cas") && a.arg == "" || a.does == "cas" && a.expect == ""
	})
	hasSilentDelete := has(func(a act) bool { return a.does == "delete" && a.outcome == check.OK && !a.tells })
	hasTellingDelete := has(func(a act) bool { return a.does == "delete" && a.outcome == check.OK && a.tells })
	return !observes || hasTellingDelete && (usesMissing || hasSilentDelete)
}

func TestEverySpellingGetsTheVerdictOfBruteForce(t *testing.T) {
	counts := map[string]int{}
	for seed := range tier.Size(600, 12_000, 240_000) {
		r := rand.New(rand.NewPCG(uint64(seed+tier.Offset()), 11))
		h := drawSmallHistory(r, []string{"register", "map", "queue", "set", "counter", "lock"}[seed%6])
		text := pick(r, tableOf, entriesOf)(r, h)
		q := check.Question{Model: h.model}
		if h.initial != "" || r.IntN(4) == 0 && h.model != "lock" && h.model != "counter" {
			q.Initial = new(cmp.Or(h.initial, "nil"))
		}
		agrees := func(text string) *check.Recording {
			about := fmt.Sprintf("seed %d, a %s that starts at %q:\n%s", seed, h.model, h.initial, text)
			recording, err := check.ReadRecording(strings.NewReader(text))
			require.NoError(t, err, about)
			j, err := recording.Judge(q)
			require.NoError(t, err, about)
			got := j.Reports[0]
			if got.Verdict != check.Undecided || !h.mayBeUndecided() {
				require.Equal(t, h.verdict(), got.Verdict, "%s\n%v", about, got)
			}
			counts[fmt.Sprint(h.model, " ", got.Verdict)]++
			return recording
		}
		recording := agrees(text)
		for _, format := range []string{"edn", "jsonl", "csv"} {
			var converted bytes.Buffer
			if (h.model == "register" || h.model == "map") && recording.Convert(&converted, format) == nil {
				counts["converted to "+format]++
				agrees(converted.String())
			}
		}
	}
	t.Log(counts)
	for model := range operationsOf {
		require.Greater(t, counts[fmt.Sprint(model, " ", check.Holds)], 5, model)
		require.Greater(t, counts[fmt.Sprint(model, " ", check.Violated)], 5, model)
	}
	require.Greater(t, counts["converted to csv"], 100)
}
