package autotls

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"testing"
	"time"
)

func secrets(texts ...string) (all [][]byte) {
	for _, text := range texts {
		all = append(all, []byte(text))
	}
	return all
}

func TestRow_DecryptsOnlyWithMatchingSecretAndCA(t *testing.T) {
	const plain = "PRIVATE KEY"
	value := row{directory: directory, secrets: secrets("old", "new")}.seal([]byte(plain))

	var sealed sealedRow
	must(t, json.Unmarshal(value, &sealed))
	if len(sealed.Copies) != 2 || bytes.Contains(bytes.Join(sealed.Copies, nil), []byte(plain)) {
		t.Fatalf("the row is %s, want two encrypted copies", value)
	}
	sealed.Copies[0][20] ^= 1
	tampered, _ := json.Marshal(sealed)
	planted, _ := json.Marshal(sealedRow{Copies: secrets(plain)})

	for name, c := range map[string]struct {
		reader        row
		value         []byte
		opens, isSame bool
	}{
		"the same secrets":  {row{nil, directory, secrets("new", "old")}, value, true, true},
		"one of them":       {row{nil, directory, secrets("new")}, value, true, false},
		"an additional one": {row{nil, directory, secrets("newer", "new", "old")}, value, true, false},
		"another secret":    {row{nil, directory, secrets("newer")}, value, false, false},
		"another authority": {row{nil, directory + "/staging", secrets("old")}, value, false, false},
		"a changed bit":     {row{nil, directory, secrets("old")}, tampered, false, false},
		"a plain copy":      {row{nil, directory, secrets("old")}, planted, false, false},
		"no JSON":           {row{nil, directory, secrets("old")}, []byte("{"), false, false},
	} {
		if got, isSame := c.reader.open(c.value); (string(got) == plain) != c.opens || (got != nil) != c.opens || isSame != c.isSame {
			t.Errorf("%s: read %q, with the same secrets: %v; want it to open: %v, with the same secrets: %v", name, got, isSame, c.opens, c.isSame)
		}
	}
}

func (w *simulation) storedRow() []byte {
	rows, err := w.rows.Rows(w.t.Context(), listName, "")
	if err != nil || len(rows) != 1 {
		w.t.Fatalf("the store has %d rows, want one; error: %v", len(rows), err)
	}
	return rows[0].Value
}

func TestRow_IsWrittenOnlyOnChange(t *testing.T) {
	simulate(t, day, onlyAPI, func(w *simulation) {
		g := w.start()
		w.start()
		w.advance(2 * validationTime)
		before := w.storedRow()
		w.advance(time.Hour)
		if !bytes.Equal(w.storedRow(), before) {
			t.Error("the row was rewritten during an hour in which nothing changed")
		}

		g.SetSecrets(secrets("second secret"))
		w.advance(0)
		if plain, _ := (row{nil, directory, w.secrets}).open(w.storedRow()); plain != nil {
			t.Error("a secret that was removed still opens the row")
		}
	})
}

func TestState_MergeKeepsNewestCertificate(t *testing.T) {
	now := time.Now()
	older := state{Names: map[string]entry{api: {PEM: "older", Obtained: now, Changed: now.Add(time.Hour), Failures: 3}}}
	newer := state{Names: map[string]entry{api: {PEM: "newer", Obtained: now.Add(time.Second), Changed: now.Add(time.Second)}}}
	for _, merged := range []state{older.with(newer), newer.with(older)} {
		if got := merged.Names[api].PEM; got != "newer" {
			t.Errorf("the merge kept the %s certificate, want the newer one", got)
		}
	}
}

func TestState_ForgetsOnlyUnusedNames(t *testing.T) {
	longAgo := time.Now().Add(-8 * day)
	s := state{Names: map[string]entry{
		"own": {Changed: longAgo}, "valid": {Changed: longAgo, Expires: time.Now().Add(day)}, "failing": {Changed: time.Now()},
		"expired": {Changed: longAgo, Expires: longAgo}, "given up": {Changed: longAgo},
	}}

	s.forgetUnused([]string{"own"})
	if got, want := slices.Sorted(maps.Keys(s.Names)), []string{"failing", "own", "valid"}; !slices.Equal(got, want) {
		t.Errorf("the state keeps %v, want %v", got, want)
	}
}
