//go:build linux

package simfs

import (
	"testing"

	"lightcone/internal/testkit/long"
	"lightcone/sim"
)

// One file system gets random calls directly. Another gets them through copies, which are replaced from time to time, as
// after a kill. Power failures must leave the same files in both.
func TestWorkingOnCopiesChangesNoOutcome(t *testing.T) {
	for seed := range uint64(long.Size(12, 400)) {
		direct := newWith(Model(seed%4), "/a/a", "/b")
		original := newWith(Model(seed%4), "/a/a", "/b")
		var copied *FS
		var directImage, repeatedImage *Image
		r := sim.NewRand(seed)
		for step := range 200 {
			if step%50 == 0 {
				copied = original.Snapshot().Copy()
			}
			same := r
			if image := randomCall(direct, &r, step); image != nil {
				directImage = image
			}
			randomCall(copied, &same, step)
			for _, change := range copied.TakeChanges() {
				if image := original.Repeat(change); image != nil {
					repeatedImage = image
				}
			}
			if step%10 == 9 {
				expect(t, describe(t, copied), describe(t, direct))
				draw := r.Uint64()
				expect(t, describe(t, crash(original, repeatedImage, draw)), describe(t, crash(direct, directImage, draw)))
			}
		}
	}
}
