package simtest

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"lightcone/internal/input/actions"
	"lightcone/internal/input/amount"
	"lightcone/sim"
)

// parseAction parses a command that injects an action.
func parseAction(command string, args []string) (sim.Action, error) {
	switch command {
	case "crash", "recover", "pause", "resume":
		return parseNodeAction(command, args)
	case "cut":
		return parseCut(args)
	case "heal":
		return sim.Heal{Name: strings.Join(args, " ")}, nil
	case "stepwall":
		return parseStepWall(args)
	}
	return nil, fmt.Errorf("unknown command %q", command)
}

func parseNodeAction(command string, args []string) (sim.Action, error) {
	if len(args) == 0 {
		return nil, fmt.Errorf("%s needs a node", command)
	}
	id, err := nodeID(args[0])
	if err != nil {
		return nil, err
	}
	switch {
	case command == "crash" && len(args) == 3 && args[1] == "after":
		k, err := number(args[2:])
		return sim.CrashDuring{Node: id, After: int(k)}, err
	case len(args) > 1:
		return nil, fmt.Errorf("%s %s, want one node", command, strings.Join(args, " "))
	}
	action, _ := actions.Parse(command + " " + id.String()) // these commands have the syntax of a plan
	return action, nil
}

// parseCut parses NAME n0 n1 | n2.
func parseCut(args []string) (sim.Action, error) {
	bar := slices.Index(args, "|")
	if bar < 2 || bar == len(args)-1 {
		return nil, errors.New("cut needs NAME n0 n1 | n2, with a node on each side")
	}
	from, err := nodeIDs(args[1:bar])
	to, err2 := nodeIDs(args[bar+1:])
	return sim.Cut{Name: args[0], From: from, To: to}, errors.Join(err, err2)
}

func parseStepWall(args []string) (sim.Action, error) {
	if len(args) != 2 {
		return nil, errors.New("stepwall needs a node and a duration")
	}
	id, err := nodeID(args[0])
	by, err2 := duration(args[1])
	return sim.StepWall{Node: id, By: by}, errors.Join(err, err2)
}

// parseLink parses n0->n1.
func parseLink(word string) (link, error) {
	before, after, _ := strings.Cut(word, "->")
	ids, err := nodeIDs([]string{before, after})
	if err != nil {
		return link{}, fmt.Errorf("link is %q, want a sender and a receiver such as n0->n1", word)
	}
	return link{ids[0], ids[1]}, nil
}

func nodeIDs(words []string) ([]sim.NodeID, error) {
	ids := make([]sim.NodeID, len(words))
	var errs []error
	for i, w := range words {
		var err error
		ids[i], err = nodeID(w)
		errs = append(errs, err)
	}
	return ids, errors.Join(errs...)
}

func nodeID(word string) (sim.NodeID, error) {
	digits, ok := strings.CutPrefix(word, "n")
	n, err := strconv.ParseUint(digits, 10, 31)
	if !ok || err != nil {
		return sim.Nobody, fmt.Errorf("node is %q, want a name such as n0", word)
	}
	return sim.NodeID(n), nil
}

func number(words []string) (uint64, error) {
	if len(words) != 1 {
		return 0, fmt.Errorf("got %d words, want one number", len(words))
	}
	n, err := amount.Whole(words[0])
	if err != nil || n < 0 || n > math.MaxInt32 {
		return 0, fmt.Errorf("number is %q, want an integer of at least 0", words[0])
	}
	return uint64(n), nil
}

func duration(word string) (time.Duration, error) {
	d, err := amount.Duration(word)
	if err != nil {
		return 0, fmt.Errorf("duration is %q, want a value such as 150ms", word)
	}
	return d, nil
}
