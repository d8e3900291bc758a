package prose

// Tabulated returns a function that gives the same text as format, but has it ready for the numbers from 0 to 255. It is
// for code such as a Badge method, which may run after every step.
func Tabulated[N ~int32 | ~uint64](format func(N) string) func(N) string {
	return TabulatedBelow(256, format)
}

// TabulatedBelow is like [Tabulated], for the numbers from 0 to size-1.
func TabulatedBelow[N ~int32 | ~uint64](size N, format func(N) string) func(N) string {
	texts := make([]string, size)
	for n := range texts {
		texts[n] = format(N(n))
	}
	return func(n N) string {
		if 0 <= n && n < size {
			return texts[n]
		}
		return format(n)
	}
}
