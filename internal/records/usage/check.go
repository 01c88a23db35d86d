package usage

import (
	"context"
	"errors"
	"time"

	"github.com/google/uuid"
)

// Check tests that usage can be read and written, without storing a count or the start of counting. It writes zeros to
// an hour in 1970 and removes them. That hour has expired, so a gateway removes it if this process can't.
func Check(ctx context.Context, p Place) error {
	if _, err := readSide(ctx, p); err != nil {
		return err
	}

	hour := Hour.At(time.Unix(0, 0))
	if err := addOnly(ctx, p.Usage, hour, []Entry{{Project: uuid.Max}}); err != nil {
		return err
	}
	_, err := readSums(ctx, p.Usage, hour)
	return errors.Join(err, p.Usage.Remove(ctx, hour))
}
