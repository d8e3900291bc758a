package amount

import (
	"errors"
	"math"
	"strconv"
	"strings"
	"time"
)

// Units lists the units of time, for error messages.
const Units = "ns, us, ms, s, min, h or d"

// wantShorter is the limit of time.Duration.
const wantShorter = "a duration of less than 292 years"

// units maps each unit name, in lowercase and singular, to Go's name for it and its length. A year has 365 days.
var units = map[string]struct {
	name string // "" if Go has no such unit
	is   time.Duration
}{
	"ns": {"ns", time.Nanosecond}, "nsec": {"ns", time.Nanosecond}, "nano": {"ns", time.Nanosecond}, "nanosecond": {"ns", time.Nanosecond},
	"us": {"us", time.Microsecond}, "µs": {"us", time.Microsecond}, "μs": {"us", time.Microsecond}, "usec": {"us", time.Microsecond}, "micro": {"us", time.Microsecond}, "microsecond": {"us", time.Microsecond},
	"ms": {"ms", time.Millisecond}, "msec": {"ms", time.Millisecond}, "milli": {"ms", time.Millisecond}, "millisecond": {"ms", time.Millisecond},
	"s": {"s", time.Second}, "sec": {"s", time.Second}, "second": {"s", time.Second},
	"m": {"m", time.Minute}, "min": {"m", time.Minute}, "minute": {"m", time.Minute},
	"h": {"h", time.Hour}, "hr": {"h", time.Hour}, "hour": {"h", time.Hour},
	"d": {"", 24 * time.Hour}, "day": {"", 24 * time.Hour}, "w": {"", 7 * 24 * time.Hour}, "week": {"", 7 * 24 * time.Hour}, "y": {"", 365 * 24 * time.Hour}, "year": {"", 365 * 24 * time.Hour},
}

// Unit looks up a unit of time by any of its names. It returns Go's name for the unit, or "" if Go has none, and the
// unit's length. Letter case does not matter, except that M is no unit: it may mean months or millions.
func Unit(name string) (plain string, is time.Duration, ok bool) {
	if name == "M" {
		return "", 0, false
	}
	name = strings.ToLower(name)
	u, ok := units[name]
	if !ok {
		name = strings.TrimSuffix(name, "s")
		if len(name) > 1 { // accept "minutes" but not "ds"
			u, ok = units[name]
		}
	}
	return u.name, u.is, ok
}

// Duration parses a duration. It agrees with time.ParseDuration on every input that function accepts.
func Duration(s string) (time.Duration, error) {
	if d, err := time.ParseDuration(s); err == nil {
		return d, nil
	}
	plain, err := PlainDuration(s)
	if err != nil {
		return 0, err
	}
	d, wrong := time.ParseDuration(plain)
	if wrong != nil {
		return 0, &Error{s, 0, wantShorter}
	}
	return d, nil
}

// PlainDuration converts a duration to the syntax of time.ParseDuration: 10m for 10 minutes, 168h for 7d.
func PlainDuration(s string) (string, error) {
	if _, err := time.ParseDuration(s); err == nil {
		return s, nil
	}
	var plain strings.Builder
	for at := skip(s, 0); at < len(s) || plain.Len() == 0; {
		n := figure(s[at:])
		number, ok := Plain(s[at : at+n])
		if signed := ok && plain.Len() > 0 && strings.ContainsAny(s[at:at+1], "+-"); !ok || signed {
			return "", &Error{s, at, "a duration, such as 150ms"}
		}
		unit := skip(s, at+n)
		end := unit
		for end < len(s) && (s[end]|0x20 >= 'a' && s[end]|0x20 <= 'z' || s[end] >= 0x80) && !strings.HasPrefix(s[end:], "\u00a0") && !strings.HasPrefix(s[end:], "\u202f") {
			end++
		}
		text, ok := piece(number, s[unit:end])
		if _, _, isUnit := Unit(s[unit:end]); !ok && isUnit && isLarge(number) {
			return "", &Error{s, at, wantShorter}
		}
		if !ok {
			want := "a unit of time, one of " + Units
			if hint := Comma(strings.TrimRight(s[at:], lettersAndSpaces)); hint != "" {
				want = "a duration" + hint
			}
			return "", &Error{s, unit, want}
		}
		plain.WriteString(text)
		at = skip(s, end)
	}
	return plain.String(), nil
}

// isLarge reports whether a plain number is 1 or more in size, and so can overflow a duration.
func isLarge(number string) bool {
	f, _ := strconv.ParseFloat(number, 64) // infinite if it is out of range
	return math.Abs(f) >= 1
}

const lettersAndSpaces = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZµμ" + spaces

func skip(s string, at int) int { return len(s) - len(strings.TrimLeft(s[at:], spaces)) }

// piece converts one number and unit to Go's duration syntax.
func piece(number, unit string) (string, bool) {
	name, is, ok := Unit(unit)
	if !ok {
		return "", false
	}
	if name != "" && !strings.ContainsAny(number, "eE") {
		return number + name, true
	}
	x, ok := exact(number)
	if !ok {
		return "", false
	}
	if n, _, fits := x.times(uint64(is)); fits {
		return Short(time.Duration(n)), true
	}
	return "", false
}

// Short formats a duration without trailing zero units: 168h instead of 168h0m0s.
func Short(d time.Duration) string {
	s := d.String()
	if strings.HasSuffix(s, "m0s") {
		s = strings.TrimSuffix(s, "0s")
	}
	if strings.HasSuffix(s, "h0m") {
		s = strings.TrimSuffix(s, "0m")
	}
	return s
}

// IsTooLong reports whether an error of [Duration] is for a valid time that a time.Duration cannot hold.
func IsTooLong(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Want == wantShorter
}
