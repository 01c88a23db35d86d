package health

import (
	"fmt"
	"strings"
)

// maxListed is the maximum number of problems described in one message.
const maxListed = 3

// Messages returns one message for each title among the problems, and their console links keyed by title.
func Messages(problems []Problem) (texts []string, links map[string]string) {
	var titles []string
	byTitle := map[string][]Problem{}
	for _, p := range problems {
		if byTitle[p.Title] == nil {
			titles = append(titles, p.Title)
		}
		byTitle[p.Title] = append(byTitle[p.Title], p)
	}

	links = map[string]string{}
	for _, title := range titles {
		same := byTitle[title]
		texts = append(texts, inOneText(same))
		if same[0].Link != "" {
			links[title] = same[0].Link
		}
	}
	return texts, links
}

func inOneText(same []Problem) string {
	if len(same) == 1 {
		return same[0].String()
	}

	var details []string
	for _, p := range same[:min(len(same), maxListed)] {
		details = append(details, p.Details)
	}
	if len(same) > maxListed {
		details = append(details, fmt.Sprintf("and %d more", len(same)-maxListed))
	}
	return same[0].Title + separator + strings.Join(details, "; ")
}
