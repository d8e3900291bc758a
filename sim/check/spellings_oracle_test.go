package check_test

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"lightcone/sim/check"
)

// This file has small histories of every model, and their verdicts by brute force. It shares no code with the readers.

// act is an operation. An empty arg, expect or got is a missing value.
type act struct {
	client      int
	does        string
	key         string
	arg, expect string
	got         string
	yes         bool // the reply of a cas, a contains, an add or a remove, an acquire and a delete
	tells       bool // the file has that reply
	outcome     check.Outcome
	start, end  int // all different
}

// object is the state of one key: the value of a register, the elements of a queue or a set, a count, or the holder of a lock.
type object struct {
	text     string
	elements []string
	count    int
}

// apply performs an operation, and returns it with the result that a single copy gives. It returns false if a lock forbids it.
func apply(model string, s object, a act) (object, act, bool) {
	switch a.does {
	case "read":
		a.got = s.text
		if model == "counter" {
			a.got = strconv.Itoa(s.count)
		}
	case "write":
		s.text = a.arg
	case "append":
		s.text += a.arg
	case "cas":
		if a.yes = s.text == a.expect; a.yes {
			s.text = a.arg
		}
	case "delete":
		a.yes = s.text != ""
		s.text = ""
	case "enqueue":
		s.elements = append(slices.Clip(s.elements), a.arg)
	case "dequeue":
		a.got = ""
		if len(s.elements) > 0 {
			a.got = s.elements[0]
			s.elements = s.elements[1:]
		}
	case "contains":
		a.yes = slices.Contains(s.elements, a.arg)
	case "add", "remove":
		if model == "counter" {
			n, _ := strconv.Atoi(a.arg)
			s.count += n
			break
		}
		a.yes = slices.Contains(s.elements, a.arg) == (a.does == "remove")
		s.elements = slices.DeleteFunc(slices.Clone(s.elements), func(e string) bool { return e == a.arg })
		if a.does == "add" {
			s.elements = append(s.elements, a.arg)
		}
	case "acquire":
		isFree := s.text == ""
		s.text = strconv.Itoa(a.client)
		return s, a, isFree
	case "release":
		isHolder := s.text == strconv.Itoa(a.client)
		s.text = ""
		return s, a, isHolder
	}
	return s, a, true
}

// hasOrder reports whether some order of the operations, which respects their times, gives their results.
func hasOrder(model string, states map[string]object, acts []act) bool {
	if !slices.ContainsFunc(acts, func(a act) bool { return a.outcome == check.OK }) {
		return true
	}
	for i, a := range acts {
		if slices.ContainsFunc(acts, func(b act) bool { return b.outcome == check.OK && b.end < a.start }) {
			continue
		}
		before := states[a.key]
		after, right, isAllowed := apply(model, before, a)
		if !isAllowed || a.outcome == check.OK && (right.got != a.got || a.tells && right.yes != a.yes) {
			continue
		}
		states[a.key] = after
		isFound := hasOrder(model, states, slices.Delete(slices.Clone(acts), i, i+1))
		states[a.key] = before
		if isFound {
			return true
		}
	}
	return false
}

type smallHistory struct {
	model   string
	initial string // "" is a missing value
	acts    []act
}

func (h smallHistory) start() map[string]object {
	s := object{text: h.initial}
	s.count, _ = strconv.Atoi(h.initial)
	if h.initial != "" {
		s.elements = []string{h.initial}
	}
	return map[string]object{"": s, "x": s, "y": s}
}

func (h smallHistory) verdict() check.Verdict {
	effective := slices.DeleteFunc(slices.Clone(h.acts), func(a act) bool {
		return a.outcome == check.Failed || a.does == "acquire" && a.outcome == check.OK && !a.yes
	})
	for i := range effective {
		effective[i].tells = effective[i].tells && effective[i].does != "acquire"
	}
	if hasOrder(h.model, h.start(), effective) {
		return check.Holds
	}
	return check.Violated
}

var operationsOf = map[string]string{
	"register": "read read read write write cas",
	"map":      "read read read write write cas delete append",
	"queue":    "enqueue dequeue",
	"set":      "add remove contains",
	"counter":  "add read",
	"lock":     "acquire release",
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// drawSmallHistory runs a single copy, and then spoils some results. Neighbors in that run overlap at random.
func drawSmallHistory(r *rand.Rand, model string) smallHistory {
	h := smallHistory{model: model}
	if model != "lock" && r.IntN(4) == 0 {
		h.initial = "7"
	}
	values := []string{"5", "6", "7"}
	storable := values
	if r.IntN(2) == 0 {
		storable = append(storable, "")
	}
	states := h.start()
	for i := range 3 + r.IntN(4) {
		a := act{client: i, does: pick(r, strings.Fields(operationsOf[model])...), outcome: check.OK}
		a.start = 100*i + 200 - 100*r.IntN(2) - 1 - i
		a.end = 100*i + 200 + 1 + i
		if model == "map" {
			a.key = pick(r, "x", "x", "y")
		}
		switch a.does {
		case "write", "cas":
			a.arg = pick(r, storable...)
			if a.does == "cas" {
				a.expect = pick(r, storable...)
			}
		case "append", "enqueue", "add", "remove", "contains":
			a.arg = pick(r, values...)
		case "acquire", "release":
			a.client = r.IntN(2)
			a.start = 100*i + 199 // one client sends one request at a time
		}
		a.tells = a.does == "cas" || a.does == "contains" || a.does == "acquire" ||
			r.IntN(2) == 0 && (a.does == "delete" || model == "set")
		after, a, isAllowed := apply(model, states[a.key], a)
		if a.does == "acquire" {
			a.yes = isAllowed
		}
		switch r.IntN(10) {
		case 0:
			a.outcome = check.Failed
		case 1:
			a.outcome = check.Unknown
		case 2, 3:
			a.yes = !a.yes
			if a.does == "read" || a.does == "dequeue" {
				a.got = pick(r, "5", "6", "7", "")
			}
			if model == "counter" && a.got == "" {
				a.got = map[string]string{"read": "0"}[a.does]
			}
		}
		if model == "lock" && a.outcome == check.Unknown { // its client could send nothing more
			a.outcome = check.OK
		}
		if a.does == "release" && !isAllowed && r.IntN(4) > 0 {
			a.outcome = check.Failed
		}
		if isAllowed && (a.outcome == check.OK || a.outcome == check.Unknown && r.IntN(2) == 0) {
			states[a.key] = after
		}
		h.acts = append(h.acts, a)
	}
	return h
}
