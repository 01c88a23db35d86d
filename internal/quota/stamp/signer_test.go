package stamp

import (
	"encoding/base64"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/google/uuid"

	"github.com/project-locks/gateway/internal/policy"
)

var (
	testTime    = time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)
	testRequest = Request{ID: "7d444840-9dc0-11d1-b245-5ffdce74fad2", Method: "POST", Target: []byte("/orders?page=2")}
	testTally   = Tally{
		Project: uuid.UUID{1}, IsBilled: true, IsPriced: true, IsMetered: true, Cost: policy.MaxCost,
		Counts: []Count{{Limit: 7, Used: 1}, {Limit: 1 << 31, Used: 1 << 40}},
	}
)

func signerWith(key string) *Signer {
	s := NewSigner()
	if err := s.SetKey([]byte(key)); err != nil {
		panic(err)
	}
	return s
}

func issue(gateway *Signer) []byte {
	return gateway.Append(nil, testRequest, &Stamp{Tally: testTally}, testTime)
}

func accepts(app *Signer, header []byte) bool {
	return app.Accept(header, testTally.Project, testRequest, &Stamp{}, testTime) == nil
}

func TestAccept_ReturnsTheStampOnlyForItsRequest(t *testing.T) {
	type arrival struct {
		Request
		key     string
		project uuid.UUID
		at      time.Time
	}
	for _, c := range []struct {
		name       string
		change     func(*arrival)
		wantErr    error
		changesURL bool
	}{
		{name: "unchanged", change: func(*arrival) {}},
		{name: "after a slow upload", change: func(a *arrival) { a.at = a.at.Add(maxAge) }},
		{name: "clock is behind", change: func(a *arrival) { a.at = a.at.Add(-time.Minute) }},
		{name: "another query", change: func(a *arrival) { a.Target = []byte("/orders?page=3") }, changesURL: true},
		{name: "too old", change: func(a *arrival) { a.at = a.at.Add(maxAge + time.Second) }, wantErr: errAge},
		{name: "another store", change: func(a *arrival) { a.key = "another key" }, wantErr: ErrSignature},
		{name: "another project", change: func(a *arrival) { a.project = uuid.UUID{2} }, wantErr: ErrSignature},
		{name: "another id", change: func(a *arrival) { a.ID = uuid.NewString() }, wantErr: ErrSignature},
		{name: "another method", change: func(a *arrival) { a.Method = "PUT" }, wantErr: ErrSignature},
	} {
		t.Run(c.name, func(t *testing.T) {
			want := Stamp{Tally: testTally, Audits: AuditsAll, WantsAck: true}
			header := signerWith("key").Append(nil, testRequest, &want, testTime)
			want.isSameURL = !c.changesURL
			if c.wantErr != nil {
				want = Stamp{}
			}

			a := arrival{Request: testRequest, key: "key", project: testTally.Project, at: testTime}
			c.change(&a)
			var got Stamp
			err := signerWith(a.key).Accept(header, a.project, a.Request, &got, a.at)
			if !errors.Is(err, c.wantErr) || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v and the error %v, want %+v and %v", got, err, want, c.wantErr)
			}
		})
	}
}

// eachBitFlipped returns a copy of a header for each bit of its value, with that bit flipped.
func eachBitFlipped(header []byte) (changed [][]byte) {
	value, _ := base64.RawURLEncoding.AppendDecode(nil, header)
	for bit := range 8 * len(value) {
		flipped := slices.Clone(value)
		flipped[bit/8] ^= 1 << (bit % 8)
		changed = append(changed, base64.RawURLEncoding.AppendEncode(nil, flipped))
	}
	return changed
}

func TestAccept_AChangedBitGainsNothing(t *testing.T) {
	for bit, header := range eachBitFlipped(issue(signerWith("key"))) {
		var got Stamp
		err := signerWith("key").Accept(header, testTally.Project, testRequest, &got, testTime)
		if err == nil && (!reflect.DeepEqual(got.Tally, testTally) || got.PaysFor(testTally.Cost+1)) {
			t.Errorf("with bit %d flipped: got %+v, want an error, or %+v for another URL", bit, got, testTally)
		}
	}
}

func TestReadAck_ReturnsOnlyTheAckForItsStamp(t *testing.T) {
	gateway, app := signerWith("key"), signerWith("key")
	var sent, retried, accepted Stamp
	header := gateway.Append(nil, testRequest, &sent, testTime)
	gateway.Append(nil, testRequest, &retried, testTime)
	if err := app.Accept(header, uuid.Nil, testRequest, &accepted, testTime); err != nil {
		t.Fatal(err)
	}

	want := Ack{IsRefused: true, IsReported: true, Credits: 1 << 40}
	ack := app.AppendAck(nil, &accepted, want)
	if got, ok := gateway.ReadAck(ack, &sent); !ok || got != want {
		t.Errorf("for its own stamp: got %+v and %t, want %+v", got, ok, want)
	}
	if got, ok := gateway.ReadAck(ack, &retried); ok {
		t.Errorf("for another stamp of the same request: got %+v, want no receipt", got)
	}

	for _, forged := range append(eachBitFlipped(ack), header, nil, []byte("not base64")) {
		if got, ok := gateway.ReadAck(forged, &sent); ok {
			t.Errorf("for the header %q: got %+v, want no receipt", forged, got)
		}
	}
}

func TestAccept_TakesEachStampOnceInAnyOrder(t *testing.T) {
	app := signerWith("key")
	var stamps [][]byte
	for _, gateway := range []*Signer{signerWith("key"), signerWith("key")} {
		for range 3 * wordSize { // retries repeat the whole request, including its id
			stamps = append(stamps, issue(gateway))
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
	valid := issue(gateway)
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
	s, buffer, stamp := signerWith("key"), make([]byte, 0, 200), Stamp{Tally: testTally}
	for b.Loop() {
		s.Append(buffer, testRequest, &stamp, testTime)
	}
}
