package check

import (
	"math"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim"
)

// initialOf looks for initial contents of a queue, set or counter that make the history linearizable. It returns them
// in the notation of Question.Initial, or nil if it finds none.
func initialOf(model string, objectOps map[string][]objectOp, o Options) *string {
	for _, text := range initials(model, objectOps) {
		start, err := startOf(model, &text)
		if err == nil && checkEach(model, objectOps, start, o).Verdict == Holds {
			return &text
		}
	}
	return nil
}

// initials returns a few distinct guesses at the initial contents.
func initials(model string, objectOps map[string][]objectOp) []string {
	var guesses []string
	low, high := int64(math.MinInt64), int64(math.MaxInt64)
	for _, of := range objectOps { //det:ok sorted below
		switch model {
		case "counter":
			least, most := offsets(of)
			low, high = max(low, least), min(high, most)
		case "queue", "set":
			byReturn := unexplained(of, func(d *objectOp) sim.Time { return d.ret })
			byInvocation := unexplained(of, func(d *objectOp) sim.Time { return d.invoke })
			guesses = append(guesses, elementsText(byReturn), elementsText(byInvocation))
		}
	}
	if model == "counter" && low <= high {
		guesses = append(guesses, strconv.FormatInt(low, 10), strconv.FormatInt(high, 10))
	}
	slices.Sort(guesses)
	guesses = slices.DeleteFunc(slices.Compact(guesses), func(s string) bool { return s == "" })
	return guesses[:min(len(guesses), maxInitialValues)]
}

// offsets returns the range of initial counter values that is consistent with the reads.
func offsets(objectOps []objectOp) (least, most int64) {
	least, most = math.MinInt64, math.MaxInt64
	eachRead(objectOps, func(d *objectOp, low, high int64) bool {
		least, most = max(least, d.n-high), min(most, d.n-low)
		return true
	})
	return least, most
}

// unexplained returns the elements that were observed before any operation that inserts them was invoked, sorted by the
// given time.
func unexplained(objectOps []objectOp, by func(*objectOp) sim.Time) []string {
	began := map[string][]sim.Time{}
	var finds []*objectOp
	for i := range objectOps {
		switch d := &objectOps[i]; {
		case d.does == doEnqueue || d.does == doAdd:
			began[d.value] = append(began[d.value], d.invoke)
		case d.outcome == OK && !d.none && (d.does == doDequeue || d.does == doRead || d.does == doContains && d.yes):
			finds = append(finds, d)
		}
	}
	slices.SortStableFunc(finds, func(a, b *objectOp) int { return compareTime(by(a), by(b)) })
	var all []string
	there := map[string]bool{}
	for _, d := range finds {
		found := d.all
		if d.does != doRead {
			found = []string{d.value}
		}
		for _, v := range found {
			put := began[v]
			switch {
			case len(put) > 0 && put[0] <= d.ret:
				if d.does == doDequeue {
					began[v] = put[1:]
				}
			case d.does == doDequeue || !there[v]:
				all, there[v] = append(all, v), true
			}
		}
	}
	return all
}

// maxElements is the maximum number of initial elements to suggest to the user.
const maxElements = 100

// elementsText formats the initial elements of a queue or set in the syntax of Question.Initial. It returns "" if there
// are too many.
func elementsText(all []string) string {
	if len(all) > maxElements {
		return ""
	}
	if !slices.ContainsFunc(all, func(s string) bool { return s == "" || strings.ContainsAny(s, " ,[]{}()#\"\\;^\t\n") }) {
		return strings.Join(all, ",")
	}
	parts := make([]string, len(all))
	for i, s := range all {
		parts[i] = strconv.Quote(s)
	}
	return "[" + strings.Join(parts, " ") + "]"
}
