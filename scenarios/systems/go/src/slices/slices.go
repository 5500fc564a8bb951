// Package slices has the functions that Go has had in this package since 1.21, as far as Rafts use them.
package slices

import (
	"cmp"
	"sort"
)

// Clone returns a copy.
func Clone[S ~[]E, E any](s S) S {
	if s == nil {
		return nil
	}
	return append(S{}, s...)
}

// Equal compares two slices.
func Equal[S ~[]E, E comparable](a, b S) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}

// IndexFunc returns -1 if there is none.
func IndexFunc[S ~[]E, E any](s S, is func(E) bool) int {
	for i := range s {
		if is(s[i]) {
			return i
		}
	}
	return -1
}

// Index returns -1 if there is none.
func Index[S ~[]E, E comparable](s S, value E) int {
	return IndexFunc(s, func(each E) bool { return each == value })
}

// Contains looks for a value.
func Contains[S ~[]E, E comparable](s S, value E) bool { return Index(s, value) >= 0 }

// ContainsFunc looks for a value.
func ContainsFunc[S ~[]E, E any](s S, is func(E) bool) bool { return IndexFunc(s, is) >= 0 }

// Insert inserts values at an index.
func Insert[S ~[]E, E any](s S, at int, values ...E) S {
	return append(s[:at:at], append(values[:len(values):len(values)], s[at:]...)...)
}

// Delete removes s[from:to].
func Delete[S ~[]E, E any](s S, from, to int) S { return append(s[:from], s[to:]...) }

// Reverse changes s.
func Reverse[S ~[]E, E any](s S) {
	for i, j := 0, len(s)-1; i < j; i, j = i+1, j-1 {
		s[i], s[j] = s[j], s[i]
	}
}

// Sort changes s.
func Sort[S ~[]E, E cmp.Ordered](s S) { SortFunc(s, cmp.Compare[E]) }

// SortFunc changes s. Unlike in Go itself, equal elements keep their order.
func SortFunc[S ~[]E, E any](s S, compare func(a, b E) int) {
	sort.SliceStable(s, func(i, j int) bool { return compare(s[i], s[j]) < 0 })
}

// SortStableFunc changes s.
func SortStableFunc[S ~[]E, E any](s S, compare func(a, b E) int) { SortFunc(s, compare) }

// Max returns the largest element.
func Max[S ~[]E, E cmp.Ordered](s S) E {
	sorted := Clone(s)
	Sort(sorted)
	return sorted[len(sorted)-1]
}

// Min returns the smallest element.
func Min[S ~[]E, E cmp.Ordered](s S) E {
	sorted := Clone(s)
	Sort(sorted)
	return sorted[0]
}

// BinarySearch returns where a value is, or would be.
func BinarySearch[S ~[]E, E cmp.Ordered](s S, value E) (int, bool) {
	at := sort.Search(len(s), func(i int) bool { return s[i] >= value })
	return at, at < len(s) && s[at] == value
}

// BinarySearchFunc is BinarySearch with a function that compares.
func BinarySearchFunc[S ~[]E, E, T any](s S, target T, compare func(E, T) int) (int, bool) {
	at := sort.Search(len(s), func(i int) bool { return compare(s[i], target) >= 0 })
	return at, at < len(s) && compare(s[at], target) == 0
}

// Clip removes the unused capacity.
func Clip[S ~[]E, E any](s S) S { return s[:len(s):len(s)] }

// Concat returns a new slice.
func Concat[S ~[]E, E any](parts ...S) (all S) {
	for _, part := range parts {
		all = append(all, part...)
	}
	return all
}
