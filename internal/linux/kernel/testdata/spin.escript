#!/usr/bin/env escript
%%! +S 4:4
% Two processes on several schedulers wait for each other by polling an atomic.
-mode(compile).

main(_) ->
    Turn = atomics:new(1, []),
    {_, Monitor} = spawn_monitor(fun() -> play(Turn, [1, 3]) end),
    play(Turn, [0, 2]),
    receive {'DOWN', Monitor, _, _, _} -> io:format("turns: ~b~n", [atomics:get(Turn, 1)]) end.

play(_, []) -> ok;
play(Turn, [Mine | Later] = Turns) ->
    case atomics:compare_exchange(Turn, 1, Mine, Mine + 1) of
        ok -> play(Turn, Later);
        _ -> play(Turn, Turns)
    end.
