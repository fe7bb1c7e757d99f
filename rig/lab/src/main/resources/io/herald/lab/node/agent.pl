#!/usr/bin/perl
# The port of a lab node's kubelet or kube-proxy: agent.pl kubelet|kube-proxy
# It answers only after the first bytes of a request, so a frozen process accepts and stays silent.
use strict;
use warnings;
use IO::Select;
use IO::Socket::IP;
use Socket qw(SOMAXCONN);

my %agents = (
    # A TLS record with the fatal alert handshake_failure.
    'kubelet'    => [10250, "\x15\x03\x03\x00\x02\x02\x28"],
    'kube-proxy' => [10256, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\n{}"],
);
my ($port, $answer) = @{ $agents{ $ARGV[0] } };

my $listener = IO::Socket::IP->new(
    LocalHost => '::', LocalPort => $port, Listen => SOMAXCONN, ReuseAddr => 1, V6Only => 0,
    GetAddrInfoFlags => 0) or die "cannot listen on port $port: $@\n";
$listener->blocking(0);
my $select = IO::Select->new($listener);

$SIG{PIPE} = 'IGNORE';
while (1) {
    for my $socket ($select->can_read) {
        if ($socket == $listener) {
            while (my $connection = $listener->accept) {
                $select->add($connection);
            }
        } else {
            syswrite $socket, $answer if sysread $socket, my $request, 16384;
            $select->remove($socket);
            close $socket;
        }
    }
}
