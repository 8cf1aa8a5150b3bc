namespace System.Runtime.CompilerServices;

/// <summary>The compiler marks each <c>closed</c> type with this attribute, which .NET 10 lacks.</summary>
[AttributeUsage(AttributeTargets.Class, Inherited = false)]
internal sealed class IsClosedTypeAttribute : Attribute;
