package course

import (
	"crypto/sha256"
	"encoding"
	"encoding/hex"
	"encoding/json"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"
	"unicode"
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
	}{studentFormat, inner + outer, c.Labs, c.publicPlaces(), own, c.Defaults}, "", " ")
}

// publicPlaces returns the part of Students that the students' file has. Anybody can try names and numbers against that file, and
// two that give one place would be linked. It therefore knows each student either by name or by number, and never by both.
func (c Course) publicPlaces() map[string]int {
	public := map[string]int{}
	for hash, place := range c.Students {
		if place >= len(c.Class) || len(c.Class[place].IDs) == 0 { // see Class
			public[hash] = place
		}
	}
	for place, student := range c.Class {
		for _, text := range slices.Concat(student.IDs, student.Names) {
			for _, spelling := range append(shortForms(text), text) {
				listed, isListed := c.place(spelling)
				if isListed && listed == place && student.isPublic(spelling) {
					public[c.hash("student "+spelling)] = place
				}
			}
		}
	}
	return public
}

// isPublic reports whether the students' file may know a student by a spelling of a name or an id.
func (s Student) isPublic(spelling string) bool {
	showsName := func(id string) bool { return !studentNumber.MatchString(id) }
	if len(s.IDs) == 0 || slices.ContainsFunc(s.IDs, showsName) {
		return showsName(spelling)
	}
	// A login such as lee2 looks like a number too, so only one of the numbers is public. The shortest is likely the login.
	shortest := slices.MinFunc(s.IDs, func(a, b string) int { return len(digitsOf(a)) - len(digitsOf(b)) })
	return !showsName(spelling) && digitsOf(spelling) == digitsOf(shortest)
}

// digitsOf returns the digits of an id, without those in the domain of an email address.
func digitsOf(id string) string {
	login, _, _ := strings.Cut(id, "@")
	return strings.Map(func(r rune) rune {
		if unicode.IsDigit(r) {
			return r
		}
		return -1
	}, login)
}

// studentNumber matches an id that does not show a name, such as 4711587 or s4711587@example.edu.
var studentNumber = regexp.MustCompile(`^\pL{0,3}[-_]?\d[-\d.,'’\pZ]*\pL?(@.*)?$`)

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
