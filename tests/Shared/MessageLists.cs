using System.Collections.Concurrent;

namespace EtcdHa;

/// <summary>Lets a test collect warnings as text.</summary>
internal static class MessageLists
{
    public static void Add(this List<string> texts, Message message) => texts.Add(message.ToString());

    public static void Enqueue(this ConcurrentQueue<string> texts, Message message) => texts.Enqueue(message.ToString());
}
