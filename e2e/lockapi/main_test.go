package lockapi

import (
	"testing"

	"github.com/project-locks/gateway/e2e/internal/harness"
)

func TestMain(m *testing.M) { harness.Suite{}.Run(m) }
