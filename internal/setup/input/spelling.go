package input

import "strings"

// maxTypos is how far a word may be from the one that was meant. Beyond that, it's another word.
const maxTypos = 2

// Closest returns the word that typed is most likely a misspelling of, or "" if none is close. Of equally close words it
// returns the first. It ignores letter case.
func Closest(typed string, words ...string) (closest string) {
	fewest := min(maxTypos, len(typed)/2) + 1 // starts just above the typos allowed, which are fewer for a short word
	for _, word := range words {
		if len(typed) > len(word)+maxTypos {
			continue // too long to be close, so don't spend time on the distance
		}
		if typos := Distance(strings.ToLower(typed), strings.ToLower(word)); typos < fewest {
			closest = word
			fewest = typos
		}
	}
	return closest
}

// Distance returns the number of characters to insert, delete or replace to get from a to b.
func Distance(a, b string) int {
	row := make([]int, len(b)+1) // one row of Levenshtein's table: row[j] is the distance from a[:i] to b[:j]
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
