package source

import (
	"os"
	"os/exec"
	"path"
	"testing"

	"github.com/stretchr/testify/require"
)

// tableOf builds the program p from C files with a shell command.
func tableOf(t *testing.T, build string) (*Table, error) {
	if _, err := exec.LookPath("gcc"); err != nil {
		t.Skip("needs gcc")
	}
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{
		"a.c": "int vote(int);\nint main(int n, char **v) {\n  return vote(n) + 1;\n}\n",
		"b.c": "volatile int term;\n\n\n__attribute__((noinline)) int vote(int n) {\n  return term += n;\n}\n",
		// The inlined loop gets a list of ranges.
		"c.c": "int vote(int);\nstatic inline int count(int n) {\n  int sum = 0;\n  while (n--)\n    sum += vote(n);\n" +
			"  return sum;\n}\nint elect(int n) {\n  return count(n) > vote(n);\n}\n",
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
		compile + "-s": ErrNoDebugInfo,
		compile + "-gdwarf-4 -gsplit-dwarf; rm *b.dwo":        ErrSplitDWARF,
		compile + "-gdwarf-5 -gsplit-dwarf; cp *a.dwo *b.dwo": ErrSplitDWARF,
		separate + "; echo >> p.debug":                        ErrNoDebugFile,
	} {
		_, err := tableOf(t, build)
		require.ErrorIs(t, err, want, build)
	}
}

func TestSplitDWARFGivesTheSameTable(t *testing.T) {
	for _, c := range []struct{ flags, then string }{
		{"-gdwarf-4", ""}, {"-gdwarf-5", ""}, {"-gdwarf-5 -gz -ffunction-sections", ""},
		{"-gdwarf-4 -O1", ""},                             // its ranges are relative to the skeleton
		{"-gdwarf-4", "; if dwp -e p; then rm *.dwo; fi"}, // dwp is part of gold, which newer systems lack
	} {
		build := compile + "c.c -O2 " + c.flags
		want, err := tableOf(t, build)
		require.NoError(t, err)
		got, err := tableOf(t, build+" -gsplit-dwarf"+c.then)
		require.NoError(t, err, c)
		require.Equal(t, want.Functions, got.Functions, c)
		require.Equal(t, want.Sites, got.Sites, c)
	}
}

func FuzzSplitSections(f *testing.F) {
	f.Add([]byte("\x01\x11\x01\x03\x82\x3e\x3a\x21\x01\x00\x00\x00"))
	f.Add([]byte("\x05\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00\x01\x00\x00\x00the unit\x01\x00\x00\x00\x01"))
	f.Fuzz(func(t *testing.T, data []byte) {
		require.Len(t, standardForms(data), len(data))
		unit := sections{"cu_index": data, "info": data}.unpack(numberAt(data, 16, 8))
		require.Contains(t, string(data), string(unit["info"]))
	})
}
