package costrule

import (
	"strings"
	"testing"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"total_tokens":      "total_tokens",
		"a-b":               "a-b",
		"a+5*b":             "a + 5*b",
		"1*a  +  999999 *b": "a + 999999*b",
		"a+b+c+d+e+f+g+h":   "a + b + c + d + e + f + g + h",

		"": "", "a +": "", "+ a": "", "0*a": "", "05*a": "", "1000000*a": "", "0.5*a": "", "a*5": "", "a - b": "", "a + 5": "",
		"2*3*a": "", "a b": "", "a+b+c+d+e+f+g+h+i": "", strings.Repeat("a", 65): "",
	} {
		if sum, ok := Parse(text); sum.String() != want || ok != (want != "") {
			t.Errorf("Parse(%q) = %q, %t; want %q", text, sum, ok, want)
		}
	}
}
