package checksum

import (
	"crypto/sha256"
	"testing"
)

func TestPortableAgreesWithTheStandardLibrary(t *testing.T) {
	var data []byte
	for n := range 300 { // covers every padding length and several blocks
		if want := sha256.Sum256(data); portable(data) != want || SHA256(data) != want {
			t.Errorf("%d bytes: got %x and %x, want %x", n, portable(data), SHA256(data), want)
		}
		data = append(data, byte(n*n+7))
	}
}
