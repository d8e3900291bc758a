package planted

import "sync"

// Uploader sends the parts of a backup in parallel.
type Uploader struct {
	// Put stores one object. It is called from several goroutines.
	Put func(name string)

	inFlight sync.WaitGroup
}

// Backup stores the parts and a manifest, and returns when all are stored.
func (u *Uploader) Backup(parts []string) {
	for _, part := range parts {
		go u.upload(part)
	}
	u.Put("manifest")
	u.inFlight.Wait()
}

func (u *Uploader) upload(part string) {
	// Bug: WaitGroup.Add inside the goroutine. If this goroutine starts only after the manifest and the other
	// parts are stored, Backup returns without this part.
	u.inFlight.Add(1)
	defer u.inFlight.Done()
	u.Put(part)
}
