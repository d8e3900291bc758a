// Package course reads folders of labs, and builds the student and teacher folders that lightcone lab pack writes.
package course

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"lightcone/internal/release"
)

// The formats of course.json. The teacher's file has the key, and the students' file does not.
const (
	teacherFormat = 1
	studentFormat = 2
)

// Course is the content of the teacher's course.json. notebooks/labkit/variants.py reads it, and selects each student's
// parameters.
type Course struct {
	Format   int            `json:"format"`
	Key      string         `json:"key"`
	Labs     []string       `json:"labs"`
	Students map[string]int `json:"students"` // places in the class list, by the hash of each of a student's ids
	// Class lists the students by place, so that the grader can match other spellings of their names. An entry is empty
	// if version 0.3 enrolled the student, since that version kept only the hashes.
	Class []Student `json:"class,omitempty"`
	// Own holds the instructor's labs, so that this one file is enough for grading and for later packs. In a course of
	// an earlier version, it also holds the file that selects Defaults.
	Own Labs `json:"own_labs,omitempty"`
	// Defaults is the version that first packed the course. Its scenarios keep the defaults of that version.
	Defaults string `json:"defaults"`
}

// New returns a course without students. Equal secrets give equal parameters; an empty secret is replaced by a random one.
func New(secret string) Course {
	if secret == "" {
		secret = rand.Text()
	}
	return Course{Format: teacherFormat, Key: Course{Key: secret}.hash("key"), Students: map[string]int{}, Defaults: release.Version}
}

// Read returns the course that an earlier pack wrote to a file.
func Read(name string) (Course, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return Course{}, err
	}
	var c Course
	err = json.Unmarshal(data, &c)
	if err == nil && c.Format == studentFormat {
		return Course{}, fmt.Errorf("%s is from a student folder and has no key, want the course.json of the teacher folder", name)
	}
	if err != nil || c.Format != teacherFormat || c.Key == "" || c.Students == nil || !c.hasValidPlaces() {
		return Course{}, fmt.Errorf("%s is damaged or from a later version, want the course.json that lightcone lab pack wrote", name)
	}
	if err := c.keepDefaults(name); err != nil {
		return Course{}, err
	}
	return c, nil
}

// ReadOwn returns the instructor's labs in a teacher's or a student's course.json.
func ReadOwn(name string) (Labs, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	var c Course
	if err := json.Unmarshal(data, &c); err != nil {
		return nil, fmt.Errorf("%s is damaged or from a later version, want the course.json that lightcone lab pack wrote", name)
	}
	if err := c.keepDefaults(name); err != nil {
		return nil, err
	}
	return c.Own, nil
}

// hasValidPlaces reports whether each place can be an index of Class.
func (c Course) hasValidPlaces() bool {
	for _, place := range c.Students {
		if place < 0 || place >= MaxRosterBytes {
			return false
		}
	}
	return true
}

// hash must agree with Course.hash in variants.py.
func (c Course) hash(text string) string {
	mac := hmac.New(sha256.New, []byte(c.Key))
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil)[:8])
}

// Size returns the number of students in the class list.
func (c Course) Size() (n int) {
	for _, place := range c.Students {
		n = max(n, place+1)
	}
	return n
}

// Enroll adds students to the class list. A student who is already listed keeps their place. It is an error if
// a newcomer's id is what another student may already type, or if an id has passed from one student to another.
func (c *Course) Enroll(students []Student) error {
	var problems []error
	for size := c.Size(); len(c.Class) < size; {
		c.Class = append(c.Class, Student{})
	}
	enrolled := map[int]bool{} // the places that students of this list have taken
	for _, student := range students {
		place, isListed := c.find(student)
		if !isListed {
			place = len(c.Class)
			c.Class = append(c.Class, Student{})
		}
		if other := c.Class[place]; student.differsFrom(other) {
			problems = append(problems, fmt.Errorf("%q and the listed student %q would share an id or the part of an address before the @; "+
				"list the newcomer by another id, or spell the names alike if they are one student", student.Names[0], other.Names[0]))
			continue
		}
		if isListed && (enrolled[place] || c.contradicts(student, place)) {
			problems = append(problems, fmt.Errorf("the row with the ids %q mixes up two students of the course; keep each student's ids "+
				"and name as in the earlier class list, and remove any column of ids that only numbers the rows", student.IDs))
			continue
		}
		enrolled[place] = true
		for _, id := range student.IDs {
			c.Students[c.hash("student "+id)] = place
		}
		for _, alias := range student.aliases {
			if _, isTaken := c.place(alias); !isTaken {
				c.Students[c.hash("student "+alias)] = place
			}
		}
		listed := &c.Class[place]
		listed.IDs = union(listed.IDs, student.IDs)
		listed.Names = union(listed.Names, student.Names)
	}
	return errors.Join(problems...)
}

// contradicts reports whether a student who shares an id with the one at a place is somebody else. A new name alone does not
// show that, and neither does a new id.
func (c Course) contradicts(student Student, place int) bool {
	hasNewID := false
	for _, id := range student.IDs {
		other, isTaken := c.place(id)
		if isTaken && other != place {
			return true
		}
		hasNewID = hasNewID || !isTaken
	}
	listed := c.Class[place]
	if len(student.Names) == 0 || len(listed.Names) == 0 || student.sharesName(listed) {
		return false
	}
	if slices.ContainsFunc(c.Class, student.sharesName) {
		return true
	}
	listedWords := sortedWords(strings.Join(listed.Names, " "))
	isListedWord := func(word string) bool { return slices.Contains(listedWords, word) }
	isKept := func(id string) bool { return slices.Contains(student.IDs, id) }
	hasLostID := len(slices.DeleteFunc(slices.Clone(listed.IDs), isKept)) > 0
	return hasNewID && hasLostID && !slices.ContainsFunc(sortedWords(strings.Join(student.Names, " ")), isListedWord)
}

// differsFrom reports whether two students have names, and share neither an id nor a name.
func (s Student) differsFrom(other Student) bool {
	if len(s.Names) == 0 || len(other.Names) == 0 {
		return false
	}
	for _, id := range s.IDs {
		if slices.Contains(other.IDs, id) {
			return false
		}
	}
	return !s.sharesName(other)
}

// sharesName reports whether two students have a name in common. Word order does not matter.
func (s Student) sharesName(other Student) bool {
	for _, name := range s.Names {
		isSame := func(otherName string) bool { return slices.Equal(sortedWords(name), sortedWords(otherName)) }
		if slices.ContainsFunc(other.Names, isSame) {
			return true
		}
	}
	return false
}

func sortedWords(name string) []string {
	words := strings.Fields(strings.ReplaceAll(name, ",", " "))
	slices.Sort(words)
	return words
}

func (c Course) place(id string) (place int, ok bool) {
	place, ok = c.Students[c.hash("student "+id)]
	return place, ok
}

// find returns the place of a student from an earlier class list. An alias counts only if the earlier list had it as an
// id, so a newcomer does not take the place of a namesake.
func (c Course) find(student Student) (place int, ok bool) {
	for _, id := range student.IDs {
		if place, ok := c.place(id); ok {
			return place, true
		}
	}
	for _, alias := range student.aliases {
		place, ok := c.place(alias)
		if ok && (len(c.Class[place].IDs) == 0 || slices.Contains(c.Class[place].IDs, alias)) {
			return place, true
		}
	}
	return 0, false
}

func union(a, b []string) []string {
	for _, item := range b {
		if !slices.Contains(a, item) {
			a = append(a, item)
		}
	}
	return a
}
