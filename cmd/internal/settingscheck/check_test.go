package settingscheck

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"lightcone/internal/testkit/long"
	"lightcone/internal/testkit/tier"
)

// A check examines one combination, in a directory that holds only its file. If only is not "", the check may save time by
// looking only for problems of that kind.
type check func(t *testing.T, c combination, only string) finding

// A finding is the result of a check.
type finding struct {
	refusal   string   // the error, if the combination was refused
	exercised []string // the kinds of settings or of copies that were really checked
	problems  []problem
}

// A problem is one way in which a combination fails a check.
type problem struct {
	kind   string // it stays the same while the combination is shrunk
	detail string
}

// checkSample applies a check to combinations, each in a subtest. It returns what they exercised, or nil if -run has
// selected only some of them.
func checkSample(t *testing.T, size int, sample func(number int) combination, examine check) (exercised map[string]int) {
	exercised = map[string]int{}
	checked := 0
	accepted := 0
	for i := range size {
		number := tier.Offset() + i
		c := sample(number)
		t.Run(fmt.Sprint(number), func(t *testing.T) {
			found := inNewDir(t, c, examine, "")
			checked++
			if found.refusal != "" {
				t.Logf("refused: %s\n%v", found.refusal, c)
				return
			}
			accepted++
			exercised[c.command]++
			for _, kind := range found.exercised {
				exercised[kind]++
			}
			reported := map[string]bool{}
			for _, p := range found.problems {
				if reported[p.kind] {
					continue
				}
				reported[p.kind] = true
				shortest, p := shrink(t, c, p, examine)
				t.Errorf("%s: %s\n%v", p.kind, p.detail, shortest)
			}
		})
	}
	if checked < size {
		return nil
	}
	t.Logf("%d of %d combinations were accepted, and exercised %v", accepted, size, exercised)
	fewest := long.Size(size/4, size/2) // a small sample varies more
	assert.Greater(t, accepted, fewest, "a refusal passes the check, so too many of them make it vacuous")
	return exercised
}

// requireExercised fails if a sample has passed without testing some kind of thing. The quick tier's sample is too small for
// the rare kinds.
func requireExercised(t *testing.T, exercised map[string]int, common, rare []string) {
	if exercised == nil {
		return
	}
	for _, kind := range long.Size(common, slices.Concat(common, rare)) {
		assert.Positive(t, exercised[kind], "no combination has exercised %s", kind)
	}
}

// inNewDir applies a check in a directory of its own.
func inNewDir(t *testing.T, c combination, examine check, only string) finding {
	t.Chdir(t.TempDir())
	if file := c.file(); file != "" {
		require.NoError(t, os.WriteFile(fileName, []byte(file), 0o644))
	}
	return examine(t, c, only)
}

// shrink removes settings and factors for as long as a problem of the same kind remains.
func shrink(t *testing.T, c combination, p problem, examine check) (combination, problem) {
	for _, shorter := range c.shorter() {
		for _, q := range inNewDir(t, shorter, examine, p.kind).problems {
			if q.kind == p.kind {
				return shrink(t, shorter, q, examine)
			}
		}
	}
	return c, p
}
