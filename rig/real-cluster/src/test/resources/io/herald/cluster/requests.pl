# Sends requests to the pods of spread/server.pl without waiting for each other, and prints one line for each: the pod's
# greeting, "echo" for an answered ping, "refused", "unanswered", or the error.
#
# Each argument is a request: PROTOCOL,SOURCE,ADDRESS,PORT. The protocol is TCP, UDP or ICMP, and the source may be empty.
use strict;
use Socket qw(:DEFAULT :addrinfo);
use Fcntl;

# This allows for one retransmission. Linux ignores an ICMP error that arrives before connect() has returned.
my $TIMEOUT = 2.5;
my (@outcomes, %waiting);

sub socket_address {
    my ($error, $found) = getaddrinfo($_[0], $_[1], {flags => AI_NUMERICHOST, socktype => SOCK_DGRAM});
    die "$_[0]: $error" if $error;
    return $found->{addr};
}

# Whether a failed neighbor lookup is reported before the timeout depends on when an earlier request began it.
sub failure {
    return $!{ECONNREFUSED} ? 'refused' : $!{EHOSTUNREACH} ? 'unanswered' : "error $!";
}

sub start {
    my ($index, $protocol, $source, $address, $port) = @_;
    my $ipv6 = $address =~ /:/;
    my ($type, $number, $payload) =
          $protocol eq 'TCP' ? (SOCK_STREAM, 0)
        : $protocol eq 'UDP' ? (SOCK_DGRAM, 0, '?')
        : $ipv6              ? (SOCK_RAW, 58, pack 'n4', 0x8000, 0, $$, $index)
        :                      (SOCK_RAW, 1, pack 'n4', 0x0800, 0xffff - (0x0800 + ($$ & 0xffff) + $index) % 0xffff, $$, $index);
    socket(my $socket, $ipv6 ? AF_INET6 : AF_INET, $type, $number) or die "socket: $!";
    fcntl $socket, F_SETFL, O_NONBLOCK;
    bind $socket, socket_address($source, 0) or die "bind to $source: $!" if $source;
    my $started = connect($socket, socket_address($address, $port)) || $!{EINPROGRESS};
    $started &&= defined send $socket, $payload, 0 if defined $payload;
    $outcomes[$index] = $started ? 'unanswered' : failure();
    $waiting{$index} = {socket => $socket, ping => $type == SOCK_RAW, ipv6 => $ipv6} if $started;
}

sub collect {
    for my $index (keys %waiting) {
        my $request = $waiting{$index};
        my $data;
        if (!defined sysread $request->{socket}, $data, 200) {
            next if $!{EAGAIN};
            $outcomes[$index] = failure();
        } elsif ($request->{ping}) {
            next if $request->{ipv6} ? ord($data) != 129 : ord(substr $data, 20) != 0;
            $outcomes[$index] = 'echo';
        } else {
            $outcomes[$index] = 'greeting ' . $data =~ s/\n//r;
        }
        delete $waiting{$index};
    }
}

for my $index (0 .. $#ARGV) {
    start($index, split /,/, $ARGV[$index]);
    # A burst would overflow the servers' receive buffers.
    select undef, undef, undef, 0.005;
}
for (1 .. $TIMEOUT * 10) {
    select undef, undef, undef, 0.1;
    collect();
}
print "$_\n" for @outcomes;
