package course

import (
	"crypto/sha256"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"errors"
	"path"
)

// forStudents returns the content of the students' course.json.
//
// A notebook must find the parameters of any id offline, so it must be able to compute [Course.hash]. Packing, grading and
// solving need the key, so the notebook must not have that. In place of the key, the file has a selector: the two states
// of SHA-256 that HMAC reaches after its padded key (RFC 2104, section 4). They continue any hash, and do not reveal the key.
func (c Course) forStudents() ([]byte, error) {
	inner, innerErr := stateAfter(c.Key, 0x36)
	outer, outerErr := stateAfter(c.Key, 0x5c)
	if err := errors.Join(innerErr, outerErr); err != nil {
		return nil, err
	}
	// lightcone lab check needs the checks and what they read.
	own := c.Own.only(c.Labs).WithoutSolutions().where(func(name string) bool { return path.Dir(name) != "." && !inGoModule(name) })
	return json.MarshalIndent(struct {
		Format   int            `json:"format"`
		Selector string         `json:"selector"`
		Labs     []string       `json:"labs"`
		Students map[string]int `json:"students"`
		Own      Labs           `json:"own_labs,omitempty"`
		Defaults string         `json:"defaults"`
	}{studentFormat, inner + outer, c.Labs, c.Students, own, c.Defaults}, "", " ")
}

// stateAfter returns the eight words of SHA-256's state, in hexadecimal, after one block of the key combined with pad.
func stateAfter(key string, pad byte) (string, error) {
	block := make([]byte, sha256.BlockSize)
	if len(key) > len(block) {
		short := sha256.Sum256([]byte(key))
		key = string(short[:])
	}
	copy(block, key)
	for i := range block {
		block[i] ^= pad
	}
	hash := sha256.New()
	hash.Write(block)
	saved, err := hash.(encoding.BinaryMarshaler).MarshalBinary()
	if err != nil {
		return "", err
	}
	const magic = len("sha\x03") // the state follows this prefix
	return hex.EncodeToString(saved[magic : magic+sha256.Size]), nil
}
