package stamp

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"
)

var (
	testTime    = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)
	testRequest = Request{ID: "7d444840-9dc0-11d1-b245-5ffdce74fad2", Method: "POST", Target: []byte("/orders?page=2")}
	testTally   = Tally{Project: uuid.UUID{1}, IsBilled: true, Counts: []Count{{Limit: 7, Used: 1}, {Limit: 1 << 31, Used: 1 << 40}}}
)

func signerWith(key string) *Signer {
	s := NewSigner()
	s.SetKey([]byte(key))
	return s
}

func accepts(app *Signer, stamp []byte) bool {
	var got Tally
	app.Accept(stamp, testTally.Project, testRequest, &got, testTime)
	return got.Project != uuid.Nil
}

func TestAccept_ReturnsTheTallyOnlyForTheSameRequest(t *testing.T) {
	type arrival struct {
		Request
		key     string
		project uuid.UUID
		at      time.Time
	}
	for name, c := range map[string]struct {
		change     func(*arrival)
		isAccepted bool
	}{
		"unchanged":           {func(*arrival) {}, true},
		"after a slow upload": {func(a *arrival) { a.at = a.at.Add(maxAge) }, true},
		"clock is behind":     {func(a *arrival) { a.at = a.at.Add(-time.Minute) }, true},
		"too old":             {func(a *arrival) { a.at = a.at.Add(maxAge + time.Second) }, false},
		"another store":       {func(a *arrival) { a.key = "another key" }, false},
		"another project":     {func(a *arrival) { a.project = uuid.UUID{2} }, false},
		"another id":          {func(a *arrival) { a.ID = uuid.NewString() }, false},
		"another method":      {func(a *arrival) { a.Method = "PUT" }, false},
		"another query":       {func(a *arrival) { a.Target = []byte("/orders?page=3") }, false},
		"a moved boundary":    {func(a *arrival) { a.Method, a.Target = "POST/orders", []byte("?page=2") }, false},
	} {
		t.Run(name, func(t *testing.T) {
			stamp := signerWith("key").Append(nil, testRequest, &testTally, testTime)
			a := arrival{Request: testRequest, key: "key", project: testTally.Project, at: testTime}
			c.change(&a)

			var got Tally
			signerWith(a.key).Accept(stamp, a.project, a.Request, &got, a.at)
			if c.isAccepted && !reflect.DeepEqual(got, testTally) {
				t.Errorf("got %+v, want %+v", got, testTally)
			}
			if !c.isAccepted && !reflect.DeepEqual(got, Tally{}) {
				t.Errorf("got %+v, want an empty tally", got)
			}
		})
	}
}

func TestAccept_TakesEachStampOnceInAnyOrder(t *testing.T) {
	app := signerWith("key")
	var stamps [][]byte
	for _, gateway := range []*Signer{signerWith("key"), signerWith("key")} {
		for range 3 * wordSize { // retries repeat the whole request, including its id
			stamps = append(stamps, gateway.Append(nil, testRequest, &testTally, testTime))
		}
	}

	for _, want := range []bool{true, false} {
		for i, stamp := range slices.Backward(stamps) {
			if got := accepts(app, stamp); got != want {
				t.Fatalf("stamp %d: got accepted %t, want %t", i, got, want)
			}
		}
	}
}

func FuzzAccept(f *testing.F) {
	gateway := signerWith("key")
	gateway.sender = 1 // so that every fuzzing process knows the same valid stamp
	valid := gateway.Append(nil, testRequest, &testTally, testTime)
	for _, seed := range [][]byte{nil, valid, valid[1:], valid[:22], append([]byte("AAAA"), valid...), []byte("not base64")} {
		f.Add(seed)
	}

	f.Fuzz(func(t *testing.T, stamp []byte) {
		app := signerWith("key")
		if !accepts(app, valid) || accepts(app, stamp) {
			t.Errorf("want %q accepted, and then %q refused", valid, stamp)
		}
	})
}

func BenchmarkAppend(b *testing.B) {
	s, buffer := signerWith("key"), make([]byte, 0, 200)
	for b.Loop() {
		s.Append(buffer, testRequest, &testTally, testTime)
	}
}
