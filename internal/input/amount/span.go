package amount

import "strings"

// Range parses an inclusive range of nonnegative integers, such as the seeds 1..1000. A single number n is the range
// n..n.
func Range(s string) (first, last uint64, err error) {
	from, to, found := strings.Cut(s, "..")
	if !found {
		to = from
	}
	first, errFirst := Natural(strings.TrimSpace(from))
	last, errLast := Natural(strings.TrimSpace(to))
	switch {
	case errFirst != nil || errLast != nil:
		return 0, 0, &Error{s, 0, "a range such as 1..1000"}
	case last < first:
		return first, last, &Error{s, 0, "a range whose first number is not after its last"}
	}
	return first, last, nil
}
