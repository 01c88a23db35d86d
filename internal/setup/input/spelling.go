package input

import "strings"

// maxTypos is how far a word may be from the one that was meant. Beyond that, it's another word.
const maxTypos = 2

// Closest returns the first of the words that typed is most likely a misspelling of, or "". Letter
// case doesn't count.
func Closest(typed string, words ...string) (closest string) {
	fewest := min(maxTypos, len(typed)/2) + 1
	for _, word := range words {
		if len(typed) > len(word)+maxTypos {
			continue
		}
		if typos := Distance(strings.ToLower(typed), strings.ToLower(word)); typos < fewest {
			closest, fewest = word, typos
		}
	}
	return closest
}

// Distance returns the number of characters to insert, delete or replace to get from a to b.
func Distance(a, b string) int {
	row := make([]int, len(b)+1) // from the part of a so far to each start of b
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		diagonal := row[0]
		row[0] = i + 1
		for j := range len(b) {
			replaced := diagonal
			if a[i] != b[j] {
				replaced++
			}
			diagonal = row[j+1]
			row[j+1] = min(replaced, row[j]+1, row[j+1]+1)
		}
	}
	return row[len(b)]
}
