package blocks

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"lightcone/internal/input/amount"
)

// A scale says how the values of a range are written.
type scale struct {
	suffix  string
	isWhole bool
	top     float64 // the digits of a probability count from here; 0 for other values
}

// Solve turns a factor with a range, such as c=0.98..0.999, into a list that begins with the values that miss the goals. If only
// one end meets them, the list has the limit between the two. meets evaluates a factor with one value. Solve returns any other
// factor as it is.
func Solve(factor string, meets func(factor string) (bool, error)) (string, error) {
	key, values, _ := strings.Cut(factor, "=")
	from, to, isRange := strings.Cut(values, "..")
	low, s, isNumber := parseEnd(key, from)
	high, other, isOtherNumber := parseEnd(key, to)
	if !isRange || !isNumber || !isOtherNumber || s != other || low == high {
		return factor, nil
	}
	fromMeets, err := meets(key + "=" + from)
	if err != nil {
		return "", err
	}
	toMeets, err := meets(key + "=" + to)
	if err != nil || fromMeets == toMeets {
		return key + "=" + from + "," + to, err
	}
	missed, met := low, high
	if fromMeets {
		missed, met = met, missed
		from, to = to, from
	}
	search := s.bisect
	if s.isWhole {
		search = scan
	}
	limit, err := search(missed, met, func(text string) (bool, error) { return meets(key + "=" + text) })
	if limit == "" {
		return key + "=" + from + "," + to, err
	}
	return fmt.Sprintf("%s=%s,%s,%s", key, from, limit, to), err
}

// scan is bisect for a count. It tries each one, since a majority of four is less available than a majority of three.
func scan(missed, met float64, meets func(value string) (bool, error)) (limit string, err error) {
	step := math.Copysign(1, met-missed)
	for count := missed + step; (met-count)*step > 0; count += step {
		text := strconv.Itoa(int(count))
		if isMet, err := meets(text); isMet || err != nil {
			return text, err
		}
	}
	return "", nil
}

// bisect returns the value that just meets the goals, with about four digits that matter. It returns "" if that is met itself.
func (s scale) bisect(missed, met float64, meets func(value string) (bool, error)) (limit string, err error) {
	const maxPlaces = 15
	for places := 0; places <= maxPlaces; {
		text := strconv.FormatFloat((missed+met)/2, 'f', places, 64)
		middle, _ := strconv.ParseFloat(text, 64)
		if !(min(missed, met) < middle && middle < max(missed, met)) { // no value with so few digits lies between them
			size := min(met, math.Abs(s.top-met))
			if math.Abs(met-missed) <= size/1000 {
				break
			}
			places++
			continue
		}
		isMet, err := meets(text + s.suffix)
		if err != nil {
			return "", err
		}
		if isMet {
			met = middle
			limit = text + s.suffix
		} else {
			missed = middle
		}
	}
	return limit, nil
}

func parseEnd(key, text string) (value float64, s scale, ok bool) {
	text = strings.TrimSpace(text)
	if number, isPercent := strings.CutSuffix(text, "%"); isPercent {
		value, err := amount.Number(number)
		return value, scale{suffix: "%", top: 100}, err == nil
	}
	if value, err := amount.Number(text); err == nil {
		return value, scale{isWhole: strings.HasSuffix(key, "count"), top: 1}, true
	}
	d, err := amount.Duration(text)
	return d.Hours(), scale{suffix: "h"}, err == nil
}
