# Threads and child processes feed a connection to the next of three hosts.
require 'securerandom'
require 'socket'

id = Integer(ARGV[0])
server = TCPServer.new("n#{id}", 7000)
reader = Thread.new { puts server.accept.read }
sleep 1
out = TCPSocket.new("n#{id % 3 + 1}", 7000)
Array.new(4) do
  Thread.new do
    out.write(`echo $$`)
    49.times do
      sleep rand / 50
      out.write("#{SecureRandom.uuid} #{Time.now.nsec} #{'text'.hash}\n")
    end
  end
end.each(&:join)
out.close
reader.join
