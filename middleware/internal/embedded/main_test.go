package embedded_test

import (
	"testing"

	"github.com/project-locks/gateway/middleware/internal/requesttest"
)

func TestMain(m *testing.M) { requesttest.Main(m) }
