package gotest

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // a seed must mean the same moment on a machine without a database of zones

	"lightcone/internal/host/guest"
	"lightcone/internal/text/prose"
	"lightcone/sim"
)

// This file chooses the date, the time of day and the time zone of a seed, and finds out which of them a failure needs.

const day = 24 * time.Hour

// firstDay is the earliest date. It is fixed so that seeds replay, and late so that recent certificates are valid.
var firstDay = date(2026, time.December, 16)

func date(year int, month time.Month, day int) time.Time {
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// moment is a reading of a local clock.
type moment struct {
	zone  string
	date  time.Time     // as midnight in UTC
	clock time.Duration // since midnight
}

// The zones. Santiago changes its clocks at midnight, and Chatham is 13 3/4 hours ahead in its summer.
var (
	utc          = []string{"UTC"}
	westernZones = []string{"America/New_York", "America/Los_Angeles", "America/Santiago"}
	easternZones = []string{"Europe/Berlin", "Asia/Kolkata", "Asia/Tokyo", "Australia/Sydney"}
	oddZones     = []string{"Asia/Kolkata", "America/St_Johns", "Pacific/Chatham"}
	savingZones  = []string{"America/New_York", "Europe/Berlin", "Europe/London", "Australia/Sydney"}
)

// hours is a part of a day.
type hours struct{ from, to time.Duration }

var (
	afternoon    = hours{13*time.Hour + 10*time.Minute, 13*time.Hour + 40*time.Minute}
	anyHour      = hours{0, day}
	firstMinutes = hours{0, 10 * time.Minute}
	lastMinutes  = hours{day - 10*time.Minute, day}
	lastSecond   = hours{day - time.Second, day}
	lastInstant  = hours{day - time.Millisecond, day - time.Millisecond/2} // most setups end sooner
	noon         = hours{12 * time.Hour, 13 * time.Hour}
	smallHours   = hours{time.Hour, 2 * time.Hour}
	morning      = hours{5 * time.Hour, 9 * time.Hour}
	evening      = hours{19 * time.Hour, 23 * time.Hour}
)

// dates is a distribution of days.
type dates func(r *sim.Rand, zone *time.Location) time.Time

func on(d time.Time) dates { return func(*sim.Rand, *time.Location) time.Time { return d } }

func anyDay(r *sim.Rand, _ *time.Location) time.Time { return firstDay.AddDate(0, 0, r.IntN(365)) }

func weekday(want time.Weekday) dates {
	return func(r *sim.Rand, _ *time.Location) time.Time {
		weeks := 1 + r.IntN(52)
		return firstDay.AddDate(0, 0, 7*weeks+int(want-firstDay.Weekday()))
	}
}

func monthStart(r *sim.Rand, _ *time.Location) time.Time {
	return date(2027, time.Month(1+r.IntN(12)), 1)
}

// monthEnd returns a 31st that the months before and after it both lack.
func monthEnd(r *sim.Rand, _ *time.Location) time.Time {
	months := []time.Month{time.March, time.May, time.October}
	return date(2027, months[r.IntN(len(months))], 31)
}

// clockChange returns the day on which daylight saving time starts or ends, plus some days.
func clockChange(starts bool, plus int) dates {
	return func(r *sim.Rand, zone *time.Location) time.Time {
		_, change := firstDay.In(zone).ZoneBounds()
		if !change.IsZero() && change.IsDST() != starts {
			_, change = change.ZoneBounds()
		}
		if change.IsZero() {
			return anyDay(r, zone)
		}
		return date(change.Date()).AddDate(0, 0, plus)
	}
}

// occasion is a distribution of moments.
type occasion struct {
	zones []string
	dates dates
	hours hours
}

var ordinary = occasion{utc, on(firstDay), afternoon}

// occasions has one entry for each seed in turn, so the default seeds try them all. Its length is a prime, so that each
// meets every scheduler.
var occasions = []occasion{
	ordinary,
	{utc, anyDay, anyHour},
	{utc, anyDay, lastMinutes},
	{easternZones, anyDay, firstMinutes},
	{westernZones, anyDay, evening},
	{utc, monthEnd, anyHour},
	{savingZones, clockChange(true, -1), evening},
	{utc, weekday(time.Saturday), morning},
	{utc, on(date(2026, time.December, 31)), lastInstant},
	{oddZones, anyDay, anyHour},
	{savingZones, clockChange(false, 0), smallHours},
	{utc, weekday(time.Monday), firstMinutes},
	{utc, on(date(2027, time.January, 1)), firstMinutes},
	{westernZones, weekday(time.Sunday), lastMinutes},
	{utc, on(date(2028, time.February, 29)), noon},
	{savingZones, clockChange(true, 0), smallHours},
	{easternZones, monthStart, morning},
	{savingZones, clockChange(false, 0), afternoon},
	{utc, on(date(2027, time.February, 28)), lastSecond},
}

// calendarOf returns the calendar of a seed.
func calendarOf(seed uint64) guest.Calendar {
	return occasions[(seed-1)%uint64(len(occasions))].sample(seed).calendar()
}

func (o occasion) sample(seed uint64) moment {
	r := sim.NewRand(seed, sim.ForStudy, forCalendar)
	m := moment{zone: o.zones[r.IntN(len(o.zones))]}
	if currentTZ() != nil {
		m.zone = fixedZone
	}
	m.date = o.dates(&r, location(m.zone))
	m.clock = r.Duration(o.hours.from, o.hours.to-1)
	return m
}

// fixedZone is the zone of every seed if the variable TZ is set.
const fixedZone = "Local"

// currentTZ returns the variable TZ, or nil if it is not set. An empty value means UTC.
func currentTZ() *string {
	if value, isSet := os.LookupEnv("TZ"); isSet {
		return &value
	}
	return nil
}

// setTZ sets the variable TZ for this process and its tests, or removes it if the value is nil.
func setTZ(value *string) {
	if value == nil {
		os.Unsetenv("TZ")
	} else {
		os.Setenv("TZ", *value)
	}
}

// locations caches the results of location.
var locations sync.Map

// location returns the zone with a name. An unknown zone is UTC, as for package time.
func location(name string) *time.Location {
	if tz := currentTZ(); name == fixedZone && tz != nil && !strings.HasPrefix(strings.TrimPrefix(*tz, ":"), "/") {
		name = strings.TrimPrefix(*tz, ":") // time.Local would not notice setTZ
	}
	zone, ok := locations.Load(name)
	if !ok {
		loaded, _ := time.LoadLocation(name)
		zone = cmp.Or(loaded, time.UTC)
		locations.Store(name, zone)
	}
	return zone.(*time.Location)
}

func (m moment) time() time.Time {
	t := m.date.Add(m.clock)
	return time.Date(t.Year(), t.Month(), t.Day(), t.Hour(), t.Minute(), t.Second(), t.Nanosecond(), location(m.zone))
}

func (m moment) calendar() guest.Calendar {
	return guest.Calendar{Start: m.time().UnixNano(), Zone: m.zone}
}

func momentOf(c guest.Calendar) moment {
	t := time.Unix(0, c.Start).In(location(c.Zone))
	_, offset := t.Zone()
	m := moment{zone: c.Zone, date: date(t.Date())}
	m.clock = t.Sub(m.date) + time.Duration(offset)*time.Second
	return m
}

// calendarNeeds says which parts of the calendar the failure depends on, or returns "". passing has seeds that passed.
func (k *shrinker) calendarNeeds(ctx context.Context, passing []uint64) string {
	failing := momentOf(k.job.Calendar)
	passes := func(m moment) bool {
		return k.passesWith(ctx, func(j *guest.Job) { j.Calendar = m.calendar() })
	}
	others := []moment{ordinary.sample(k.job.Seed)}
	for _, seed := range passing {
		others = append(others, momentOf(calendarOf(seed)))
	}
	for i := range others { // a test that waits for the next second must keep its timing
		others[i].clock = others[i].clock.Truncate(time.Minute) + failing.clock%time.Minute
	}
	i := slices.IndexFunc(others, passes)
	if i < 0 || seemsRandom(failing, passes) {
		return ""
	}
	var needs []string
	for _, part := range []struct {
		name string
		take func(*moment)
	}{
		{"the time zone", func(m *moment) { m.zone = others[i].zone }},
		{"the date", func(m *moment) { m.date = others[i].date }},
		{"the time of day", func(m *moment) { m.clock = others[i].clock }},
	} {
		changed := failing
		part.take(&changed)
		if passes(changed) {
			needs = append(needs, part.name)
		} else {
			failing = changed
		}
	}
	if ctx.Err() != nil {
		return ""
	}
	start := momentOf(k.job.Calendar)
	return fmt.Sprintf("depends on %s (%s, %s)", prose.And(needs), start.time().Format("Mon 2006-01-02 15:04:05"), start.zone)
}

// seemsRandom reports whether a failure needs its exact moment, as when the clock seeds a random generator. A failure that
// the calendar causes recurs a few seconds earlier or, if it needs midnight to pass, when the calendar repeats.
func seemsRandom(failing moment, passes func(moment) bool) bool {
	const calendarYears = 28
	var earlier, repeated []moment
	for n := 1; n <= 8; n++ {
		m := failing
		m.clock -= time.Duration(n) * time.Second
		earlier = append(earlier, m)

		m = failing
		m.date = m.date.AddDate(calendarYears*(1+n%2), 0, 0)
		m.clock += time.Duration(n)
		repeated = append(repeated, m)
	}
	return slices.ContainsFunc(earlier, passes) && slices.ContainsFunc(repeated, passes)
}
