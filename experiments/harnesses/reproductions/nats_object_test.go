//go:build linux

package reproductions

import (
	"crypto/rand"
	"errors"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	bucketName   = "files"
	bucketStream = "OBJ_" + bucketName
)

// Put reuses one buffer for all chunks. If it sends a chunk again after "no responders", the buffer holds a later chunk.
func TestNATSPutStoresCorruptObject(t *testing.T) {
	bug := func(t *testing.T) bool { return putCorruptsObjects(t, true) }
	control := func(t *testing.T) bool { return putCorruptsObjects(t, false) }
	reproduce(t, bug, control)
}

func putCorruptsObjects(t *testing.T, withStepDown bool) bool {
	const objects = 10
	const objectSize = 512 << 10 // four chunks

	js := startNATS(t, 3)[0].connect(t)
	var store jetstream.ObjectStore
	retry(t, "create the bucket", func() (err error) {
		store, err = js.CreateObjectStore(t.Context(), jetstream.ObjectStoreConfig{Bucket: bucketName, Replicas: 3})
		return err
	})

	content := make([]byte, objectSize)
	rand.Read(content)
	var stored []string
	for range objects {
		retry(t, "put an object", func() error {
			// Each try has a new name, so that a failed Put cannot damage a successful one.
			name := rand.Text()
			if withStepDown {
				stepDown(t, js, bucketStream)
			}
			_, err := store.PutBytes(t.Context(), name, content)
			if err == nil {
				stored = append(stored, name)
			}
			return err
		})
	}

	corrupt := countCorrupt(t, store, stored)
	t.Logf("%d of %d stored objects fail Get with a digest mismatch", corrupt, len(stored))
	return corrupt > 0
}

func countCorrupt(t *testing.T, store jetstream.ObjectStore, names []string) int {
	corrupt := 0
	for _, name := range names {
		retry(t, "get an object", func() error {
			_, err := store.GetBytes(t.Context(), name)
			if errors.Is(err, jetstream.ErrDigestMismatch) {
				corrupt++
				return nil
			}
			return err
		})
	}
	return corrupt
}
