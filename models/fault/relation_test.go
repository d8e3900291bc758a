package fault_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/relation"
	"lightcone/sim"
)

// These tests of package relation are here, since a test binary of its own would take time to link.

// errorLog records the errors of a test that is meant to fail.
type errorLog struct {
	testing.TB
	errors []string
}

func (l *errorLog) Errorf(format string, args ...any) {
	l.errors = append(l.errors, fmt.Sprintf(format, args...))
}

func (*errorLog) Logf(string, ...any) {}

// errorsOf returns the errors of a relation on ten cases of the parts a, b, c and d.
func errorsOf(t *testing.T, check func(uint64, []piece) error) []string {
	generate := func(*sim.Rand) []piece { return []piece{{kind: "a"}, {kind: "b"}, {kind: "c"}, {kind: "d"}} }
	log := &errorLog{TB: t}
	relation.Relation[piece]{Generate: generate, Check: check}.Test(log, 0, 10)
	return log.errors
}

func TestRelationsShrinkAndGroupTheirFailures(t *testing.T) {
	got := errorsOf(t, func(_ uint64, pieces []piece) error {
		switch {
		case !hasKind(pieces, "d"):
			return relation.Exemption("needs d")
		case hasKind(pieces, "b"):
			return errors.New("has b")
		}
		return nil
	})
	require.Equal(t, []string{"10 of the cases shrink to b + d\nseed 0: [b d]\nhas b"}, got)
}

func TestRelationsFailIfTooFewCasesApply(t *testing.T) {
	appliesBelow := func(limit uint64) func(uint64, []piece) error {
		return func(seed uint64, _ []piece) error {
			if seed >= limit {
				return relation.Exemption("high seed")
			}
			return nil
		}
	}
	require.Empty(t, errorsOf(t, appliesBelow(5)))
	require.Len(t, errorsOf(t, appliesBelow(4)), 1)
}
