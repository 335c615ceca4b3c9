package source

import (
	"os"
	"os/exec"
	"path"
	"testing"

	"github.com/stretchr/testify/require"
)

// tableOf builds the program p from two C files with a shell command.
func tableOf(t *testing.T, build string) (*Table, error) {
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("needs gcc")
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"a.c": "int vote(int);\nint main(int n, char **v) {\n  return vote(n) + 1;\n}\n",
		"b.c": "volatile int term;\n\n\n__attribute__((noinline)) int vote(int n) {\n  return term += n;\n}\n",
	} {
		require.NoError(t, os.WriteFile(name, []byte(text), 0o666))
	}
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", build).CombinedOutput()
	require.NoError(t, err, "%s", out)
	file, err := os.Open("p")
	require.NoError(t, err)
	defer func() { require.NoError(t, file.Close()) }()
	return Read(file, Machine{})
}

const (
	compile  = "gcc -o p a.c b.c "
	separate = compile + "-g; objcopy --only-keep-debug p p.debug; objcopy -g --add-gnu-debuglink=p.debug p"
)

func TestFunctionsAreInTheirOwnFiles(t *testing.T) {
	for _, build := range []string{compile + "-g -O2 -flto", compile + "-gdwarf-4 -O2 -flto", separate} {
		table, err := tableOf(t, build)
		require.NoError(t, err, build)
		declared := map[string]Line{}
		for _, f := range table.Functions {
			require.GreaterOrEqual(t, f.File, int32(0), build)
			declared[f.Name] = Line{path.Base(table.Files[f.File]), int(f.Line)}
		}
		require.Equal(t, map[string]Line{"main": {"a.c", 2}, "vote": {"b.c", 4}}, declared, build)
	}
}

func TestMissingLinesHaveTheirOwnReason(t *testing.T) {
	for build, want := range map[string]error{
		compile + "-s":                      ErrNoDebugInfo,
		compile + "-gdwarf-4 -gsplit-dwarf": ErrSplitDWARF,
		compile + "-gdwarf-5 -gsplit-dwarf": ErrSplitDWARF,
		separate + "; echo >> p.debug":      ErrNoDebugFile,
	} {
		_, err := tableOf(t, build)
		require.ErrorIs(t, err, want, build)
	}
}
