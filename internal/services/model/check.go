package services

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"lightcone/internal/text/mismatch"
	"lightcone/internal/text/spell"
	"lightcone/sim"
)

// The limits of a System.
const (
	MaxServices  = 1000
	MaxEndpoints = 1000                 // of all services; also the limit for entries
	MaxInstances = 10_000               // per service; also the limit for Times
	MaxNodes     = 100_000              // instances of all services
	MaxName      = 60                   // characters
	MaxTime      = 365 * 24 * time.Hour // for any duration
	MaxCount     = 1_000_000_000        // for workers, queue slots, steps and similar counts
)

// Wrong is an error in a System, located by its path in a scenario.
type Wrong struct {
	Service   int    // index in System.Services, or TheUsers for errors outside any service
	Path      string // path within the service, such as calls[0].to, or empty for its name; with TheUsers, from the top level, such as clients.to
	Got, Want string
	Unknown   string    // the unknown service or endpoint name, if that is the error
	Known     *[]string // for a missing or unknown endpoint: the valid names
}

// Validate reports all Wrongs, one per line.
func (s *System) Validate() error {
	var errs []error
	for _, w := range s.Wrongs() {
		if w.Service != TheUsers {
			w.Path = strings.TrimSuffix(quotedName(s.Services[w.Service].Name)+"."+w.Path, ".")
		}
		errs = append(errs, fmt.Errorf("services: %s: got %s, want %s", w.Path, w.Got, w.Want))
	}
	return errors.Join(errs...)
}

// Wrongs returns all errors in the system.
func (s *System) Wrongs() []Wrong {
	var wrongs []Wrong
	top := checker{system: s, numbers: map[string]int{}, wrongs: &wrongs, service: TheUsers}
	if n := len(s.Services); n < 1 || n > MaxServices {
		top.bad("services", fmt.Sprint(n, " services"), fmt.Sprint("1 to ", MaxServices))
		return wrongs
	}
	nodes, endpoints := 0, 0
	for i := range s.Services {
		top.of(i).name(s.Services[i].Name)
		nodes += min(s.Services[i].Most(), MaxInstances)
		endpoints += len(s.Services[i].Endpoints)
	}
	if endpoints > MaxEndpoints {
		top.bad("services", fmt.Sprint(endpoints, " endpoints"), fmt.Sprint("at most ", MaxEndpoints, " in total"))
		return wrongs
	}
	top.refuse(nodes > MaxNodes, "services", fmt.Sprint(nodes, " instances"), fmt.Sprint("at most ", MaxNodes, " in total"))
	for i := range s.Services {
		top.of(i).whole(&s.Services[i])
	}
	top.cycles()
	top.within("clients").users(&s.Users)
	top.time("params.refusal", s.Refusal)
	checkWord(top, "params.bug", s.Bug, LostRequest, IdleWorker, AckBeforeDisk, VolatileTokens)
	return wrongs
}

// checker collects the errors at one path in a system.
type checker struct {
	system  *System
	numbers map[string]int // service indexes by name
	wrongs  *[]Wrong
	service int
	path    string
}

func (c checker) of(service int) checker {
	c.service, c.path = service, ""
	return c
}

func (c checker) within(key string) checker {
	c.path = strings.Trim(c.path+"."+key, ".")
	return c
}

func (c checker) bad(key, got, want string) {
	*c.wrongs = append(*c.wrongs, Wrong{Service: c.service, Path: c.within(key).path, Got: got, Want: want})
}

func (c checker) refuse(wrong bool, key, got, want string) {
	if wrong {
		c.bad(key, got, want)
	}
}

func (c checker) count(key string, n, least, most int) {
	if n < least || n > most {
		c.bad(key, strconv.Itoa(n), fmt.Sprint(least, " to ", most))
	}
}

func (c checker) time(key string, d time.Duration) {
	if d < 0 || d > MaxTime {
		c.bad(key, d.String(), "0s to a year")
	}
}

func (c checker) probability(key string, p float64) {
	if !(p >= 0 && p <= 1) {
		c.bad(key, fmt.Sprint(p), "a probability from 0 to 1")
	}
}

// distribution checks a distribution by sampling it, and reports whether any sample is a nonzero time.
func (c checker) distribution(key string, l Law) (takesTime bool) {
	if l == nil || !c.sound(key, l) {
		return true
	}
	const draws = 64
	r, long := sim.NewRand(0), 0
	for range draws {
		d := l.Sample(&r)
		takesTime = takesTime || d >= 1
		if !(d <= float64(MaxTime)) {
			long++
		}
	}
	c.refuse(2*long > draws, key, "times of more than a year", "0s to a year")
	return takesTime
}

// invalid calls part's Validate method, if it has one.
func invalid(part any) error {
	if v, ok := part.(interface{ Validate() error }); ok {
		return v.Validate()
	}
	return nil
}

// sound reports whether part is valid, and records its errors.
func (c checker) sound(key string, part any) bool {
	err := invalid(part)
	if err == nil {
		return true
	}
	for line := range strings.SplitSeq(err.Error(), "\n") {
		m := mismatch.Parse(line) // users can supply their own distributions and retry policies, whose errors are plain
		c.bad(key, m.Got, m.Want)
	}
	return false
}

// checkWord checks that a word is empty or known.
func checkWord[W ~string](c checker, key string, word W, known ...W) {
	if word != "" && !slices.Contains(known, word) {
		c.bad(key, quotedName(string(word)), fmt.Sprint("one of ", known))
	}
}

func quotedName(name string) string { return strconv.Quote(spell.Shorten(name, MaxName, "...")) }

func (c checker) name(name string) {
	_, taken := c.numbers[name]
	c.refuse(taken, "", "the name of another service", "a unique name")
	c.numbers[name] = c.service
	c.spelling(name)
}

// spelling checks the characters of a service's or an endpoint's name.
func (c checker) spelling(name string) {
	if strings.TrimSpace(name) == "" || utf8.RuneCountInString(name) > MaxName || !utf8.ValidString(name) || strings.ContainsFunc(name, unicode.IsControl) {
		c.bad("", "the name "+quotedName(name), fmt.Sprint("1 to ", MaxName, " characters on one line"))
	}
}

// named returns the service with the given name. If there is none, it records an error and returns nil.
func (c checker) named(key, name string) *Service {
	if i, ok := c.numbers[name]; ok {
		return &c.system.Services[i]
	}
	got := "nothing"
	if name != "" {
		got = quotedName(name) + ", which is not a service"
	}
	*c.wrongs = append(*c.wrongs, Wrong{Service: c.service, Path: c.within(key).path, Got: got, Want: "the name of a service", Unknown: name})
	return nil
}

func (c checker) users(u *Users) {
	c.entries(u)
	var first *Service
	if i, ok := c.numbers[c.system.AllEntries()[0].To]; ok {
		first = &c.system.Services[i]
	}
	c.condition(&u.Call)
	c.options(&u.Call, first)
	c.refuse(slices.Contains(u.Asks, nil), "workload", "nothing", "one for each user")
	var end time.Duration
	for i, s := range u.Surges {
		at := c.within(fmt.Sprintf("surges[%d]", i))
		at.time("at", s.At)
		at.time("for", s.For)
		at.refuse(s.At >= 0 && s.At < end, "at", s.At.String(), fmt.Sprintf("at least %v, when the previous surge ends", end))
		at.refuse(s.For == 0, "for", "0s", "more than 0s")
		at.refuse(!(s.Factor > 0 && s.Factor <= 1e6), "factor", fmt.Sprint(s.Factor), "more than 0, at most 1000000")
		end = s.At + s.For
	}
}
