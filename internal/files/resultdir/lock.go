package resultdir

import (
	"os"
	"time"

	"lightcone/internal/files/lock"
)

// lockFolder waits until no other process inspects or replaces results in the folder parent. It locks that folder itself, so
// no file is left behind. If the folder is missing or its file system has no such locks, the caller goes on without one.
// It also does after a few seconds, since the user may hold the lock, as with flock out lightcone run.
func lockFolder(parent string) (unlock func()) {
	f, err := os.Open(parent)
	if err != nil {
		return func() {}
	}
	const patience, pause = 5 * time.Second, 5 * time.Millisecond
	for range patience / pause {
		if lock.TryExclusive(f) != lock.ErrHeld {
			break
		}
		time.Sleep(pause)
	}
	return func() { _ = f.Close() }
}
